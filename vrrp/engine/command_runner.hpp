/// Runs the CommandExecutor (driver/command_executor.hpp) on the event loop: supplies its clocks and its timer, and
/// polls it after the routers' decisions.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "event/once_per_turn.hpp"
#include "event/timers.hpp"
#include "vrrp/driver/command_executor.hpp"

namespace sempervivum::vrrp {

class CommandRunner {
 public:
  using Done = CommandExecutor::Done;

  CommandRunner(boost::asio::io_context &io, event::Timers &timers, CommandExecutor::Site site);

  // See CommandExecutor.
  const InstanceOverrides &overrides() const { return executor_.overrides(); }
  std::optional<std::string> unknown(const OperatorCommand &command) const { return executor_.unknown(command); }
  void recall(InstanceOverrides overrides);
  void restore_holds() { executor_.restore_holds(base::Clock::now()); }
  void execute(OperatorCommand command, Done done);
  void forget(std::string_view instance) { executor_.forget(instance); }
  void retain();
  void cancel_switchovers(base::Instant now);

  /// A router has made a decision. The executor is polled when the current turn of the loop has ended.
  void note_decision();

 private:
  void poll();
  void expire(base::Instant now);
  void arm();

  CommandExecutor executor_;
  event::Alarm end_;
  event::OncePerTurn poll_soon_;
};

}  // namespace sempervivum::vrrp
