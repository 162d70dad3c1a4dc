# The top of the house: main, the processes, logging, running programs. The
# library carries everything but main(), so that tests can link it.

# Headers use them, so whoever includes those needs them too.
install_paths = declare_dependency(compile_args: [
  '-DSEMPERVIVUM_SYSCONFDIR="' + sysconfdir + '"',
  '-DSEMPERVIVUM_RUNSTATEDIR="' + get_option('runstatedir') + '"',
  '-DSEMPERVIVUM_STATEDIR="' + get_option('statedir') + '"',
])

subdir('dbus')
subdir('snmp')
subdir('status')

# What --version says is in it.
built_in = []
if libsystemd.found()
  built_in += '-DSEMPERVIVUM_DBUS'
endif
if netsnmp.found()
  built_in += '-DSEMPERVIVUM_SNMP'
endif

daemon_lib = static_library('daemon',
  'bfd_process.cpp',
  'check_command.cpp',
  'checkers_observer.cpp',
  'checkers_process.cpp',
  'options/child.cpp',
  'child_main.cpp',
  'process/child_process.cpp',
  'config/resolved_commands.cpp',
  'config/config_reading.cpp',
  'config/configuration.cpp',
  'host/control_channel.cpp',
  'host/daemonise.cpp',
  'dump/bfd_dump.cpp',
  'dump/dump.cpp',
  'genhash.cpp',
  'dump/global_dump.cpp',
  'process/handover.cpp',
  'config/host_facts.cpp',
  'log/line_stamp.cpp',
  'host/key_file.cpp',
  'logging.cpp',
  'notify/mailer.cpp',
  'notify/messenger.cpp',
  'host/ipvs_access.cpp',
  'config/resolved_names.cpp',
  'config/name_finder.cpp',
  'notify/notify_fifo.cpp',
  'options/options.cpp',
  'options_manual.cpp',
  'host/pid_file.cpp',
  'process/privileges.cpp',
  'host/process_tuning.cpp',
  'dump/saved_config.cpp',
  'process/reload_clock.cpp',
  'process/reload_course.cpp',
  'process/reload_time.cpp',
  'run.cpp',
  'options/runtime_paths.cpp',
  'scripts/script_runner.cpp',
  'scripts/script_starter.cpp',
  'scripts/script_security.cpp',
  'host/service_manager.cpp',
  'host/side_process.cpp',
  'notify/smtp_dialog.cpp',
  'config/session_report.cpp',
  'config/snapshot.cpp',
  'snmp_site.cpp',
  'log/stream_sink.cpp',
  'process/supervisor.cpp',
  'process/supervisor_reload.cpp',
  'sync_daemon.cpp',
  'log/syslog_sink.cpp',
  'host/system_view.cpp',
  'options/version.cpp',
  'host/net_namespace.cpp',
  'host/zlib_calls.cpp',
  'vrrp_observer.cpp',
  'vrrp_process.cpp',
  'vrrp_reporter.cpp',
  'checkers_reporter.cpp',
  'server_orders.cpp',
  'process/status_service.cpp',
  'process/control_service.cpp',
  'process/order.cpp',
  'process/supervisor_status.cpp',
  'process/supervisor_report.cpp',
  'status/link_json.cpp',
  'process/events.cpp',
  'status/collector.cpp',
  'status/event_feed.cpp',
  'status/status_server.cpp',
  'trial_command.cpp',
  'reload_preview.cpp',
  'config/changed_settings.cpp',
  'process/order_store.cpp',
  'vrrp_orders.cpp',
  cpp_args: ['-DSEMPERVIVUM_VERSION="' + meson.project_version() + '"'] + built_in,
  link_with: [dbus_lib, snmp_lib, status_lib],
  include_directories: include_roots['daemon'],
  implicit_include_directories: false,
  dependencies: [vrrp_dep, checkers_dep, bfd_dep, parser_dep, netlink_dep, event_dep, base_dep, boost, fmt, threads, zlib, install_paths])

daemon_dep = declare_dependency(
  link_with: daemon_lib,
  include_directories: include_roots['daemon'],
  dependencies: [vrrp_dep, checkers_dep, bfd_dep, parser_dep, netlink_dep, event_dep, base_dep, boost, threads, install_paths])

# Symbols are found at start, not in the middle of the first take-over.
start_args = ['-Wl,-z,now', '-Wl,-z,relro']
# The places that depend on where the program lies as a bit map: a start reads less. Since glibc 2.36.
if compiler.get_define('__GLIBC_MINOR__', prefix: '#include <features.h>').version_compare('>=36')
  start_args += compiler.get_supported_link_arguments('-Wl,-z,pack-relative-relocs')
endif

keepalived = executable('keepalived', 'main.cpp',
  implicit_include_directories: false,
  dependencies: [daemon_dep],
  link_args: start_args,
  install: true,
  install_dir: get_option('sbindir'))

# The same program under another name.
install_symlink('genhash', install_dir: get_option('bindir'), pointing_to: '../sbin/keepalived')

subdir('ctl')
