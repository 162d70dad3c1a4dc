unit_tests += {'simulation': {
  'sources': files('cluster_plan_test.cpp', 'early_checks_test.cpp', 'forecast_test.cpp', 'link_wait_test.cpp',
                   'node_test.cpp', 'commands_test.cpp', 'pages_test.cpp', 'reload_preview_test.cpp', 'reset_test.cpp'),
  'dependencies': [simulation_dep, ctl_dep],
}}
