unit_tests += {'bfd': {
  'sources': files('outcome_test.cpp', 'packet_test.cpp', 'plan_test.cpp', 'session_test.cpp', 'shortage_test.cpp'),
  'dependencies': [bfd_dep],
}}
