/// Drives the BFD sessions with sockets and timers.
///
/// A packet is matched to its session by our discriminator or, until the neighbour knows that, by the neighbour's
/// address. All pending packets are read before a session expires. While another BFD daemon holds the port, the
/// sessions are not monitored: they are reported to their trackers as up, and an error is logged.
///
/// A shortage on this host is not a failure of the neighbour. While one keeps a session from sending or receiving, and
/// for the grace period afterwards (event_filter.hpp), no failure is reported.
///
/// Runs on the thread of the io_context.
#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/bfd_event.hpp"
#include "base/line_limit.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "bfd/event_filter.hpp"
#include "bfd/listener.hpp"
#include "bfd/plan.hpp"
#include "bfd/sender.hpp"
#include "bfd/session.hpp"
#include "event/timers.hpp"

namespace sempervivum::bfd {

class Engine {
 public:
  /// Called with each event for the trackers, in order.
  using ReportCallback = std::function<void(const SessionPlan &session, base::BfdEvent event)>;
  /// The last event reported for each session, by name.
  using ReportedEvents = std::map<std::string, base::BfdEvent, std::less<>>;

  Engine(boost::asio::io_context &io, base::Log log, ReportCallback report);
  ~Engine();

  /// `reported` has the events that a previous BFD process reported. `has_predecessor` means that there was a previous
  /// process whose last reports only the trackers know.
  void start(std::vector<SessionPlan> plans, const ReportedEvents &reported, bool has_predecessor);
  /// Unchanged sessions continue, with new intervals if necessary. A session whose addresses change is restarted and
  /// keeps its reported state meanwhile.
  void reload(std::vector<SessionPlan> plans);
  /// Sends AdminDown to all neighbours, and forgets the sessions.
  void switch_off();
  /// Forgets the sessions without AdminDown, so that the neighbours detect a failure.
  void stop();
  /// Closes the listening ports, so that another daemon can open them. The sessions go on sending in their present
  /// state until switch_off() or stop().
  void release_ports();

  /// A session's socket (-1 without one), and whether its last packet could not be sent.
  struct Sending {
    int descriptor = -1;
    bool fails = false;
  };
  /// For the dump, in the order of the plan.
  void for_each(const std::function<void(const SessionPlan &, const Session &, const Sending &)> &visit) const;
  /// For the dump: the first socket that listens; -1 without one.
  int listening_descriptor() const;
  /// Adds one problem for the sessions that a shortage keeps from sending or receiving, and one for each port that
  /// cannot be opened for another reason, such as a second BFD daemon.
  void add_problems(base::Problems &problems) const;

 private:
  struct Running;
  struct ListenPort;

  void add(SessionPlan plan, const EventFilter &event_filter);
  void shut_down(Running &one);
  void open_ports();
  void start_added();
  void open_listeners();
  void open_listener(ListenPort &local, base::Instant now);
  bool cannot_receive(const Running &one) const;
  void on_send_result(Running &one, int error);
  void receive(std::uint16_t port, const Arrival &arrival);
  Running *find(std::uint16_t port, const Packet &packet, const Arrival &arrival) const;
  void warn_of_neighbour(const Reject &reject, const Arrival &arrival);
  void refuse(const Reject &reject, const Arrival &arrival);
  std::uint32_t choose_discriminator() const;

  template <class Input>
  void drive(Running &one, Input input);
  void pass(Running &one, base::Instant now);
  void execute(Running &one, const Effect &effect);
  void apply(Running &one, const SendPacket &effect);
  void apply(Running &one, const StateChanged &effect);
  void apply(Running &one, const Expired &effect);
  void apply(Running &one, const DetectionTimeChanged &effect);
  void apply(Running &one, const PollStarted &effect);
  void apply(Running &one, const SendDelayed &effect);
  void report_and_rearm(Running &one, base::Instant now);

  boost::asio::io_context &io_;
  base::Log log_;
  ReportCallback report_;
  event::Timers timers_;
  std::vector<std::unique_ptr<ListenPort>> ports_;
  std::vector<std::unique_ptr<Running>> sessions_;
  std::map<std::uint32_t, Running *> by_discriminator_;
  std::array<base::LineLimit, reject_reason_count> reject_limits_;
  /// Opens the ports that another program holds.
  event::Alarm retry_timer_;
  /// Opens the ports that a shortage has kept closed.
  base::Retry retry_;
};

}  // namespace sempervivum::bfd
