# The manual pages and completions are printed by programs that are linked with the daemon's own tables.
if meson.can_run_host_binaries()
  subdir('man')
  subdir('completions')
else
  message('Manual pages and shell completions are left out: this cross build has no exe_wrapper to generate them with.')
endif
subdir('docs')

if get_option('systemd').allowed()
  unit_dir = get_option('systemdsystemunitdir')
  if unit_dir == ''
    unit_dir = get_option('prefix') / 'lib/systemd/system'
  endif
  configure_file(
    input: 'systemd/keepalived.service.in',
    output: 'keepalived.service',
    configuration: {'sbindir': sbindir, 'sysconfdir': sysconfdir, 'bindir': bindir},
    install: true,
    install_dir: unit_dir)
  configure_file(
    input: 'systemd/keepalived-metrics.service.in',
    output: 'keepalived-metrics.service',
    configuration: {'bindir': bindir},
    install: true,
    install_dir: unit_dir)
endif

if get_option('sysv').disable_auto_if(get_option('prefix') != '/usr').allowed()
  install_data('sysv/keepalived', install_dir: sysconfdir / 'init.d', install_mode: 'rwxr-xr-x')
endif

if libsystemd.found()
  install_data('dbus/org.keepalived.Vrrp1.conf', install_dir: datadir / 'dbus-1/system.d')
endif

install_data('default/keepalived', 'default/sempervivum', install_dir: sysconfdir / 'default')
install_data('samples/keepalived.conf.sample', install_dir: sysconfdir / 'keepalived')
install_data('samples/both-at-work.conf', 'samples/ipv6.conf', 'samples/load-balancer.conf', 'samples/notify.conf',
  'samples/router.conf', 'samples/unicast.conf', 'samples/web-server.conf',
  install_dir: datadir / 'doc/sempervivum/samples')

# The names of what our SNMP subagent answers, for those who ask.
if netsnmp.found()
  foreach module : ['KEEPALIVED-MIB', 'VRRP-MIB', 'VRRPv3-MIB']
    custom_target(module,
      command: [find_program('mib/generate'), '@INPUT@', module],
      input: 'mib/objects.tsv',
      output: module + '.txt',
      capture: true,
      install: true,
      install_dir: datadir / 'snmp/mibs')
  endforeach
endif

install_data('prometheus/alerts.yml', 'prometheus/other-names.yml', 'prometheus/dashboard.json',
  install_dir: datadir / 'sempervivum/prometheus')
