unit_tests += {'event': {
  'sources': files('deadline_queue_test.cpp', 'message_queue_test.cpp', 'notify_failures_test.cpp', 'notify_scripts_test.cpp', 'tracked_files_test.cpp', 'worker_test.cpp'),
  'dependencies': [event_dep],
}}
