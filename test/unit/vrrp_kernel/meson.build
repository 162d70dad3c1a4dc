# Against the running kernel, in network namespaces; skipped where those are refused.
unit_tests += {'vrrp_kernel': {
  'sources': files('advert_socket_test.cpp', 'announce_test.cpp', 'outbox_test.cpp', 'process_events_test.cpp'),
  'dependencies': [vrrp_dep],
}}
