status_data = declare_dependency(compile_args: '-DTEST_DATA="' + meson.project_source_root() / 'test/data' + '"')

unit_tests += {'status': {
  'sources': files(
    'cluster_test.cpp',
    'collector_test.cpp',
    'commands_test.cpp',
    'control_records_test.cpp',
    'daemons_test.cpp',
    'health_test.cpp',
    'hosts_test.cpp',
    'http_server_test.cpp',
    'metrics_test.cpp',
    'override_files_test.cpp',
    'pinned_test.cpp',
    'preview_test.cpp',
    'record_test.cpp',
    'recording_fields_test.cpp',
    'report_test.cpp',
    'routes_test.cpp',
    'server_test.cpp',
    'status_page_test.cpp',
    'stored_test.cpp',
    'tables_test.cpp',
    'web_history_test.cpp',
    'web_page_test.cpp',
  ),
  'dependencies': [ctl_dep, daemon_dep, status_data],
}}
