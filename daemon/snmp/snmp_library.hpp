/// The functions of net-snmp's agent library that we use, loaded at run time and named without the prefix netsnmp_.
#pragma once

#include <net-snmp/net-snmp-config.h>
// The order matters: the agent's headers need those of the library.
#include <net-snmp/net-snmp-includes.h>
//
#include <net-snmp/agent/net-snmp-agent-includes.h>
#include <net-snmp/library/large_fd_set.h>

#include <array>

#include "base/lazy_library.hpp"

namespace sempervivum::daemon {

struct SnmpLibrary {
  /// The names in net-snmp 5.9 to 5.9.4, and in 5.9.5.
  static constexpr std::array file_names{"libnetsnmpagent.so.40", "libnetsnmpagent.so.45"};

  base::LazyLibrary file{file_names};

  decltype(::netsnmp_ds_set_boolean) *ds_set_boolean = file.find("netsnmp_ds_set_boolean");
  decltype(::netsnmp_ds_set_int) *ds_set_int = file.find("netsnmp_ds_set_int");
  decltype(::netsnmp_ds_set_string) *ds_set_string = file.find("netsnmp_ds_set_string");
  decltype(::snmp_register_callback) *register_callback = file.find("snmp_register_callback");
  decltype(::snmp_unregister_callback) *unregister_callback = file.find("snmp_unregister_callback");
  decltype(::snmp_disable_log) *disable_log = file.find("snmp_disable_log");
  decltype(::snmp_enable_calllog) *enable_calllog = file.find("snmp_enable_calllog");
  decltype(::netsnmp_init_mib) *init_mib = file.find("netsnmp_init_mib");
  decltype(::init_agent) *init_agent = file.find("init_agent");
  decltype(::init_snmp) *init_snmp = file.find("init_snmp");
  decltype(::snmp_shutdown) *snmp_shutdown = file.find("snmp_shutdown");
  decltype(::netsnmp_create_handler_registration) *create_handler_registration =
      file.find("netsnmp_create_handler_registration");
  decltype(::netsnmp_register_handler) *register_handler = file.find("netsnmp_register_handler");
  decltype(::netsnmp_set_request_error) *set_request_error = file.find("netsnmp_set_request_error");
  decltype(::snmp_set_var_typed_value) *snmp_set_var_typed_value = file.find("snmp_set_var_typed_value");
  decltype(::snmp_set_var_objid) *snmp_set_var_objid = file.find("snmp_set_var_objid");
  decltype(::netsnmp_large_fd_set_init) *large_fd_set_init = file.find("netsnmp_large_fd_set_init");
  decltype(::netsnmp_large_fd_set_cleanup) *large_fd_set_cleanup = file.find("netsnmp_large_fd_set_cleanup");
  decltype(::netsnmp_large_fd_setfd) *large_fd_setfd = file.find("netsnmp_large_fd_setfd");
  decltype(::netsnmp_large_fd_set_select) *large_fd_set_select = file.find("netsnmp_large_fd_set_select");
  decltype(::snmp_select_info2) *snmp_select_info2 = file.find("snmp_select_info2");
  decltype(::snmp_read2) *snmp_read2 = file.find("snmp_read2");
  decltype(::snmp_timeout) *snmp_timeout = file.find("snmp_timeout");
  decltype(::run_alarms) *run_alarms = file.find("run_alarms");
  decltype(::netsnmp_check_outstanding_agent_requests) *check_outstanding_agent_requests =
      file.find("netsnmp_check_outstanding_agent_requests");
  decltype(::send_v2trap) *send_v2trap = file.find("send_v2trap");
  decltype(::snmp_varlist_add_variable) *snmp_varlist_add_variable = file.find("snmp_varlist_add_variable");
  decltype(::snmp_free_varbind) *snmp_free_varbind = file.find("snmp_free_varbind");
};

}  // namespace sempervivum::daemon
