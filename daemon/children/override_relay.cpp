#include "daemon/children/override_relay.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "daemon/api/override_files.hpp"

namespace sempervivum::daemon {

OverrideRelay::OverrideRelay(boost::asio::io_context &io, base::Log log, std::string control_socket)
    : io_{io}, log_{log}, control_socket_{std::move(control_socket)} {}

std::optional<vrrp::InstanceOverrides> OverrideRelay::read() const {
  if (control_socket_.empty()) return std::nullopt;
  auto stored = load_overrides(migrated_override_files(control_socket_));
  if (!stored.read_errors.empty()) return std::nullopt;
  return std::move(stored.overrides);
}

void OverrideRelay::on_change(const vrrp::InstanceOverrides &overrides) {
  if (!has_parent_ && !control_socket_.empty()) unwritten_ = overrides;
}

void OverrideRelay::write(const std::function<void()> &done) {
  if (!unwritten_) return done();
  const auto finish = [log = log_, done](const std::string &failure) {
    if (!failure.empty()) log.error("Holds and maintenance cannot be saved for the new process: {}", failure);
    done();
  };
  if (const auto begun = writer_.begin("overrides"); !begun) return finish(begun.error().message());
  const auto save = [socket = control_socket_, overrides = *std::exchange(unwritten_, std::nullopt)] {
    const auto saved = save_overrides(migrated_override_files(socket), overrides);
    return saved ? std::string{} : saved.error().message();
  };
  const auto report = [&io = io_, finish](const std::string &failure) {
    boost::asio::post(io, [finish, failure] { finish(failure); });
  };
  writer_.put({save, report});
}

}  // namespace sempervivum::daemon
