#include "vrrp/announce/announcement_log.hpp"

#include <utility>

#include "base/clock.hpp"
#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr auto logging_time_per_turn = std::chrono::milliseconds{1};
/// The adverts of a second master can cause announcements faster than they are logged.
constexpr std::size_t max_announcement_lines = 100000;

}  // namespace

AnnouncementLog::AnnouncementLog(boost::asio::io_context &io, base::Log log, const netlink::LinkCache &link_cache,
                                 netlink::Socket &socket, IsRefused is_refused)
    : log_{log},
      link_cache_{link_cache},
      socket_{socket},
      is_refused_{std::move(is_refused)},
      write_later_{io, [this] { await_replies(); }} {}

void AnnouncementLog::on_burst(const std::string &instance, std::span<const Announcement> addresses) {
  if (!log_.detailed()) return;
  for (const auto &announcement : addresses) add({instance, announcement.address, announcement.link});
}

void AnnouncementLog::on_sent(const Announcement &announcement) {
  if (log_.detailed() && !announcement.probed) add({{}, announcement.address, announcement.link});
}

void AnnouncementLog::add(Line line) {
  if (lines_.size() < max_announcement_lines)
    lines_.push_back(std::move(line));
  else
    ++lost_;
  write_later_.ask();
}

// An empty batch is answered after those before it.
void AnnouncementLog::await_replies() {
  if (awaits_replies_ || lines_.empty()) return;
  if (socket_.idle()) return write_some();
  awaits_replies_ = true;
  socket_.send({}, lifeline_.guard([this](auto) {
    awaits_replies_ = false;
    write_later_.ask();
  }));
}

void AnnouncementLog::write_some() {
  const auto end = base::Clock::now() + logging_time_per_turn;
  do {
    write(lines_.front());
    lines_.pop_front();
  } while (!lines_.empty() && base::Clock::now() < end);
  if (!lines_.empty()) return write_later_.ask();
  if (lost_ > 0) log_.info("{} lines about announcements were not logged", std::exchange(lost_, 0));
}

void AnnouncementLog::write(const Line &line) const {
  const auto *link = link_cache_.link(line.link);
  const auto interface = link != nullptr ? link->name : std::to_string(line.link.value());
  if (is_refused_({interface, netlink::plain_address(line.link, line.address, 0)})) return;
  const auto address = line.address.to_string();
  const bool ipv4 = line.address.family() == base::Family::ipv4;
  if (line.instance.empty())
    log_.info(base::runtime(ipv4 ? messages::garp_sent : messages::na_sent), interface, address);
  else
    log_.info(base::runtime(ipv4 ? messages::garp_burst : messages::na_burst), line.instance, interface, address);
}

}  // namespace sempervivum::vrrp
