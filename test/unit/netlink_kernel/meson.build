# Against the running kernel, in network namespaces; skipped where those are refused.
unit_tests += {'netlink_kernel': {
  'sources': files('monitor_test.cpp', 'route_monitor_test.cpp', 'route_test.cpp', 'shortage_test.cpp',
    'socket_test.cpp', 'sysctl_test.cpp', 'virtual_link_test.cpp', '../failing_calls.cpp'),
  'dependencies': [netlink_dep],
}}
