#include "daemon/snmp/snmp_agent.hpp"

#include <signal.h>

#include <boost/asio/post.hpp>
#include <thread>

namespace sempervivum::daemon {
namespace {

/// How long the destructor waits for the thread to send the last traps.
constexpr std::chrono::milliseconds snmp_close_timeout{200};
/// A predecessor that nobody reaps seems to run for ever.
constexpr std::chrono::seconds snmp_predecessor_timeout{10};

/// The master agent refuses the trees that the predecessor has registered, and net-snmp never tries them again.
void serve_snmp_after(pid_t predecessor, SnmpChannel &channel) {
  const auto end = base::Clock::now() + snmp_predecessor_timeout;
  while (predecessor > 0 && kill(predecessor, 0) == 0 && !channel.closed && base::Clock::now() < end)
    std::this_thread::sleep_for(base::Retry::first_delay);
  serve_snmp(channel);
}

}  // namespace

SnmpAgent::SnmpAgent(boost::asio::io_context &io, base::Log log, SnmpSettings settings, pid_t predecessor,
                     Callbacks callbacks)
    : channel_{std::make_shared<SnmpChannel>(std::move(settings))} {
  channel_->request_snapshot = [&io, answer = lifeline_.guard([this, take = std::move(callbacks.take)] {
    channel_->post_message(take());
  })] { boost::asio::post(io, [answer]() mutable { answer(); }); };
  channel_->set = [&io, set = lifeline_.guard(std::move(callbacks.set))](const Oid &name, std::int32_t value) {
    boost::asio::post(io, [set, name, value]() mutable { set(name, value); });
  };
  channel_->log_line = [&io, log_line = lifeline_.guard([log](base::Severity severity, const std::string &line) {
    log.write(severity, "{}", line);
  })](base::Severity severity, const std::string &line) {
    boost::asio::post(io, [log_line, severity, line]() mutable { log_line(severity, line); });
  };
  thread_.emplace(io, log,
                  event::ServiceThread::Service{
                      .title = "SNMP",
                      .thread_name = "snmp",
                      .prepare = [this] { return channel_->message_queue.open(); },
                      .work = [predecessor, channel = channel_] { serve_snmp_after(predecessor, *channel); },
                      .give_up = [this] { channel_->closed = true; }});
}

SnmpAgent::~SnmpAgent() {
  channel_->post_message(SnmpClose{});
  channel_->closed = true;
  thread_->join_within(snmp_close_timeout);
}

}  // namespace sempervivum::daemon
