/// The subagent's AgentX session: answers requests and sends traps.
///
/// Thread: the SNMP thread. May block on the master agent and on the event loop.
#pragma once

#include <string>

#include "base/clock.hpp"
#include "daemon/snmp/snmp_agent.hpp"
#include "daemon/snmp/snmp_library.hpp"
#include "daemon/snmp/snmp_table_cache.hpp"

namespace sempervivum::daemon {

class SnmpWorker {
 public:
  SnmpWorker(const SnmpLibrary &library, SnmpChannel &channel);
  SnmpWorker(const SnmpWorker &) = delete;
  SnmpWorker &operator=(const SnmpWorker &) = delete;
  ~SnmpWorker();

  /// Returns when it receives SnmpClose.
  void run();

 private:
  void begin();
  void redirect_log();
  void register_trees();
  /// Waits for a request from the master agent or a message from the event loop, and handles it.
  void serve();
  void handle_messages();
  void handle(SnmpSnapshot snapshot);
  void handle(const SnmpTraps &traps);
  void handle(SnmpClose) { closing_ = true; }
  void send(const SnmpTrap &trap);

  /// Fetches a new snapshot if the current one is stale. Keeps the old one if the event loop does not answer in time.
  void refresh();
  void wait_for_snapshot();
  /// Executes one phase of a SET request. Returns an SNMP_ERR_ code.
  int handle_set_phase(int mode, netsnmp_request_info *request);
  int check(const netsnmp_variable_list &variable);
  void answer(netsnmp_agent_request_info *request_info, netsnmp_request_info *request, const Oid &root);
  void set_value(netsnmp_variable_list *variable, const SnmpValue &value) const;

  static int on_request(netsnmp_mib_handler *handler, netsnmp_handler_registration *registration,
                        netsnmp_agent_request_info *request_info, netsnmp_request_info *requests);

  static int on_log(int major, int minor, void *message, void *worker);
  void log_line(int priority, std::string line);

  const SnmpLibrary &library_;
  SnmpChannel &channel_;
  SnmpTableCache table_cache_;
  /// When the snapshot arrived. The epoch marks it as stale.
  base::Instant snapshot_time_{};
  netsnmp_large_fd_set descriptors_{};
  bool closing_ = false;
  /// Suppresses log lines while net-snmp searches for MIB files, which an agent does not need.
  bool suppress_log_ = false;
  /// The last log line of net-snmp, kept to suppress repetitions.
  std::string last_log_line_;
};

}  // namespace sempervivum::daemon
