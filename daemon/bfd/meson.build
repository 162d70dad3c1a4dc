# Bidirectional forwarding detection (RFC 5880 to 5883): a pure session and thin sockets around it.
bfd_core_lib = static_library('bfd_core',
  'event_filter.cpp',
  'packet.cpp',
  'session.cpp',
  include_directories: include_roots['bfd'],
  implicit_include_directories: false,
  dependencies: [base_dep])

bfd_core_dep = declare_dependency(
  link_with: bfd_core_lib,
  include_directories: include_roots['bfd'],
  dependencies: [base_dep])

bfd_lib = static_library('bfd',
  'engine.cpp',
  'listener.cpp',
  'plan.cpp',
  'sender.cpp',
  include_directories: include_roots['bfd'],
  implicit_include_directories: false,
  dependencies: [precompiled['library'], bfd_core_dep, event_dep, parser_dep, boost])

bfd_dep = declare_dependency(
  link_with: bfd_lib,
  include_directories: include_roots['bfd'],
  dependencies: [bfd_core_dep, event_dep, parser_dep])
