# The AgentX subagent. The build needs only the headers of net-snmp: the library is loaded at run time if the
# configuration enables SNMP.
netsnmp = dependency('netsnmp-agent', required: get_option('snmp'), include_type: 'system')
snmp_sources = netsnmp.found() ? ['snmp_agent.cpp', 'snmp_worker.cpp'] : ['snmp_absent.cpp']

snmp_lib = static_library('snmp',
  'checker_group_mib.cpp',
  'checker_server_mib.cpp',
  'checker_service_mib.cpp',
  'checker_traps.cpp',
  'checker_view.cpp',
  'global_mib.cpp',
  'ipvs_statistics_cache.cpp',
  'rfc_mib.cpp',
  'snmp_table_cache.cpp',
  'snmp_value.cpp',
  'vrrp_instance_mib.cpp',
  'vrrp_route_mib.cpp',
  'vrrp_tracking_mib.cpp',
  'vrrp_traps.cpp',
  snmp_sources,
  include_directories: include_roots['daemon'],
  implicit_include_directories: false,
  dependencies: [precompiled['program'], vrrp_dep, checkers_dep, netlink_dep, base_dep, boost, threads,
    netsnmp.partial_dependency(compile_args: true, includes: true)])
