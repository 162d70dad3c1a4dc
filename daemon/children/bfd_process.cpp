#include "daemon/children/bfd_process.hpp"

#include <unistd.h>

#include <boost/asio/post.hpp>
#include <utility>

#include "daemon/dump/bfd_dump.hpp"
#include "daemon/dump/global_dump.hpp"
#include "daemon/ipc/handover.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"

namespace sempervivum::daemon {

BfdProcess::BfdProcess(boost::asio::io_context &io, base::Log log, const Options &options)
    : io_{io},
      log_{log},
      options_{options},
      engine_{io, log, [this](const bfd::SessionPlan &session, base::BfdEvent event) { publish(session, event); }} {}

void BfdProcess::publish(const bfd::SessionPlan &session, base::BfdEvent event) const {
  parent_.report_session({.session = session.name,
                          .event = event,
                          .for_vrrp = session.for_vrrp,
                          .for_checkers = session.for_checkers,
                          .at = base::Clock::now()});
}

EngineStart BfdProcess::start(const Configuration &configuration, ParentCallbacks parent) {
  parent_ = std::move(parent);
  configuration_ = &configuration;
  auto predecessor = parent_.find_predecessor();
  if (!predecessor) return cannot_run(exit_shortage, predecessor.error().message());
  if (auto &client = *predecessor) {
    // There is no state to inherit. The claim makes the predecessor send AdminDown, which must precede our packets.
    std::ignore = client->claim();
    parent_.inherit_events(client->take_event_history());
    client->wait_for_exit();
  }
  auto plans = bfd::make_plan(configuration.config.bfd_instances);
  // The engine reports only changes of these states, and the trackers may have missed the last reports of its
  // predecessor.
  for (const auto &plan : plans)
    if (const auto known = configuration.sessions.find(plan.name); known != configuration.sessions.end())
      publish(plan, known->second);
  engine_.start(std::move(plans), configuration.sessions, options_.handover || predecessor->has_value());
  if (options_.dump_conf) log_dump(log_, dump_text(vrrp::DumpTarget::log));
  return {};
}

std::expected<void, std::string> BfdProcess::reload(const Configuration &configuration) {
  configuration_ = &configuration;
  engine_.reload(bfd::make_plan(configuration.config.bfd_instances));
  if (options_.dump_conf) log_dump(log_, dump_text(vrrp::DumpTarget::log));
  return {};
}

std::string BfdProcess::hand_over() {
  engine_.switch_off();
  return {};
}

void BfdProcess::stop(std::function<void()> done) {
  engine_.stop();
  boost::asio::post(io_, std::move(done));
}

void BfdProcess::dump(DumpKind kind) {
  if (kind != DumpKind::data || configuration_ == nullptr) return;
  log_.info(messages::printing_bfd, getpid());
  parent_.write_dump(dump_text(vrrp::DumpTarget::file));
}

std::string BfdProcess::dump_text(vrrp::DumpTarget target) const {
  return global_dump(*configuration_, options_, false) + bfd_dump(engine_, configuration_->config, target);
}

}  // namespace sempervivum::daemon
