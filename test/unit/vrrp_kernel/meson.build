# Against the running kernel, in network namespaces; skipped where those are refused.
unit_tests += {'vrrp_kernel': {
  'sources': files('advert_socket_test.cpp', 'announce_test.cpp', 'host_retry_test.cpp', 'outbox_test.cpp',
    'process_events_test.cpp', '../failing_calls.cpp'),
  'dependencies': [vrrp_dep],
}}
