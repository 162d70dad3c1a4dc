unit_tests += {'bfd': {
  'sources': files('event_filter_test.cpp', 'packet_test.cpp', 'plan_test.cpp', 'session_test.cpp', 'shortage_test.cpp'),
  'dependencies': [bfd_dep],
}}
