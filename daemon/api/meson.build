# The status API, which the daemon shares with keepalivedctl. Boost.Beast and Boost.JSON are used header-only.
api_lib = static_library('api',
  'health.cpp',
  'http_server.cpp',
  'json.cpp',
  'recording_json.cpp',
  'listen.cpp',
  'metrics.cpp',
  'record.cpp',
  'routes.cpp',
  'override_files.cpp',
  include_directories: include_roots['daemon'],
  implicit_include_directories: false,
  dependencies: [precompiled['library'], vrrp_core_dep, parser_dep, base_dep, boost, fmt, install_paths])
