# The D-Bus service org.keepalived.Vrrp1. The build needs only the headers of libsystemd: the library is loaded at run
# time if the configuration has enable_dbus.
libsystemd = dependency('libsystemd', required: get_option('dbus'), include_type: 'system')
bus_sources = libsystemd.found() ? ['bus.cpp', 'bus_worker.cpp'] : ['bus_absent.cpp']

dbus_lib = static_library('dbus',
  'bus_names.cpp',
  bus_sources,
  include_directories: include_roots['daemon'],
  implicit_include_directories: false,
  dependencies: [precompiled['program'], vrrp_dep, base_dep, boost, threads,
    libsystemd.partial_dependency(compile_args: true, includes: true)])
