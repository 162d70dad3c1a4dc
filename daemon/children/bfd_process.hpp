/// The BFD child process: adapts bfd::Engine to daemon::Engine.
///
/// A stop is a failure for the neighbours, because the host may be going off. They get AdminDown only if the daemon
/// goes on running: when a reload removes the sessions, or when a successor has come for a handover.
#pragma once

#include <boost/asio/io_context.hpp>
#include <expected>
#include <functional>
#include <string>

#include "base/log.hpp"
#include "bfd/engine.hpp"
#include "daemon/children/child_process.hpp"
#include "daemon/dump/bfd_dump.hpp"
#include "daemon/dump/dump.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

class BfdProcess final : public Engine {
 public:
  BfdProcess(boost::asio::io_context &io, base::Log log, const Options &options);

  EngineStart start(const Configuration &configuration, ParentCallbacks parent) override;
  std::expected<void, std::string> reload(const Configuration &configuration) override;
  void decommission() override { engine_.switch_off(); }
  /// keepalived, which may be the next daemon to start, exits if the BFD port is in use.
  void await_successor() override { engine_.release_ports(); }
  std::string hand_over() override;
  void stop(std::function<void()> done) override;
  void add_problems(base::Problems &problems) const override { engine_.add_problems(problems); }
  void dump(DumpKind kind) override;

 private:
  void publish(const bfd::SessionPlan &session, base::BfdEvent event) const;
  std::string dump_text(vrrp::DumpTarget target) const;

  boost::asio::io_context &io_;
  base::Log log_;
  const Options &options_;
  ParentCallbacks parent_;
  bfd::Engine engine_;
  const Configuration *configuration_ = nullptr;
};

}  // namespace sempervivum::daemon
