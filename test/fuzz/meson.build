# The fuzzers. Each has a source file and a directory in corpus/ that are named after it, and a row here:
#   dependencies  the libraries that it needs
#   parsers       the files and directories of the product whose line coverage test/fuzz/run reports (optional)
#   sources       more source files (optional)
#   seeds         more directories of inputs (optional)
#   generated     the dictionary and the directory of seeds that a target makes (optional)
#   cpp_args      (optional)
# With -Dfuzz=true, which test/fuzz/run sets, each is a libFuzzer program. Otherwise it has a plain driver. Either way a
# test replays its inputs, and test/fuzz/run learns the row from that test.
root = meson.project_source_root()

config_dependencies = [parser_dep, declare_dependency(include_directories: include_directories('../corpus'))]
write_config_inputs = executable('write_config_inputs', 'config_inputs.cpp',
  implicit_include_directories: false,
  link_args: get_option('fuzz') ? ['-fsanitize=fuzzer-no-link'] : [],
  dependencies: config_dependencies,
  build_by_default: false)
# Only libFuzzer needs these files, and a cross build cannot run the program that writes them.
config_inputs = []
if get_option('fuzz')
  config_inputs = custom_target('config_inputs',
    command: [write_config_inputs, '@INPUT@', '@OUTPUT@'],
    input: files('../corpus/keyword_contexts.conf', '../corpus/keywords.tsv',
      '../corpus/complaint_contexts.conf', '../corpus/complaints.tsv'),
    output: ['config.dict', 'config_seeds'])
endif

# With libFuzzer's instrumentation the daemon's whole library would take longer to compile than all the rest.
answers_dep = daemon_dep
handover_dep = daemon_dep
if get_option('fuzz')
  answers_dep = declare_dependency(
    sources: files('../../daemon/fetch/fetch_messages.cpp', '../../daemon/fetch/frames.cpp'),
    include_directories: include_roots['daemon'],
    dependencies: checkers_dep)
  handover_dep = declare_dependency(
    sources: files('../../daemon/api/json.cpp', '../../daemon/api/record.cpp', '../../daemon/host/pid_file.cpp',
      '../../daemon/ipc/control_channel.cpp', '../../daemon/ipc/events.cpp', '../../daemon/ipc/handover.cpp',
      '../../daemon/ipc/handover_scripts.cpp', '../../daemon/ipc/handover_snapshot.cpp'),
    include_directories: [include_roots['daemon'], include_roots['checkers'], include_roots['event']],
    dependencies: [vrrp_core_dep, parser_dep, install_paths])
endif

fuzz_targets = {
  'advert': {'dependencies': [vrrp_core_dep], 'parsers': ['vrrp/packet/advert.cpp']},
  'answers': {'dependencies': [answers_dep], 'parsers': ['daemon/fetch/fetch_messages.cpp', 'daemon/fetch/frames.cpp']},
  'bfd': {'dependencies': [bfd_core_dep], 'parsers': ['daemon/bfd/packet.cpp', 'daemon/bfd/session.cpp']},
  'checks': {'dependencies': [checkers_dep], 'sources': files('scripted_server.cpp'),
    'parsers': ['checkers/probes/http_reply.cpp', 'checkers/probes/page_search.cpp', 'checkers/probes/dns_probe.cpp',
      'checkers/probes/smtp_probe.cpp', 'checkers/probes/ping_probe.cpp', 'checkers/probes/udp_probe.cpp']},
  'config': {'dependencies': config_dependencies, 'cpp_args': fuzzed_as_text, 'generated': config_inputs,
    'seeds': [root / 'test/corpus/own', root / 'test/data/mistakes', root / 'test/data/nginx_pair', root / 'contrib/samples'],
    'parsers': ['parser/grammar', 'parser/source', 'parser/schema', 'parser/check', 'parser/cluster', 'parser/output']},
  'handover': {'dependencies': [handover_dep], 'seeds': [root / 'test/data/stored'],
    'parsers': ['vrrp/engine/handover_state.cpp', 'daemon/api/record.hpp', 'daemon/ipc/handover.cpp',
      'daemon/ipc/handover_scripts.cpp', 'daemon/ipc/handover_snapshot.cpp', 'parser/source/snapshot.cpp']},
  'ipvs': {'dependencies': [netlink_dep], 'parsers': ['netlink/ipvs.cpp']},
  'netlink': {'dependencies': [netlink_dep],
    'parsers': ['netlink/message.cpp', 'netlink/link.cpp', 'netlink/address.cpp', 'netlink/route.cpp',
      'netlink/encap.cpp', 'netlink/rule.cpp']},
}

fuzz_driver = get_option('fuzz') ? [] : files('replay.cpp')
fuzz_link_args = get_option('fuzz') ? ['-fsanitize=fuzzer'] : []
foreach name, target : fuzz_targets
  options = get_option('fuzz') ? ['-runs=0'] : []
  inputs = [meson.current_source_dir() / 'corpus' / name] + target.get('seeds', [])
  generated = []
  if get_option('fuzz') and 'generated' in target
    generated = target['generated'].to_list()
    options += '-dict=' + generated[0].full_path()
    inputs += generated[1].full_path()
  endif
  fuzz_target = executable('fuzz_' + name, name + '.cpp', target.get('sources', []), fuzz_driver,
    implicit_include_directories: false,
    cpp_args: target.get('cpp_args', []),
    link_args: fuzz_link_args,
    link_depends: generated,
    dependencies: target['dependencies'])
  test('replay ' + name, fuzz_target, args: options + inputs, suite: 'fuzz', timeout: 120,
    env: {'FUZZED_PARSERS': ' '.join(target.get('parsers', []))})
endforeach
