# Fuzz targets and their corpora, corpus/NAME. Without -Dfuzz=true each is built
# with a plain driver and replays its corpus as a test; with it (clang only,
# best with -Db_sanitize=address,undefined -Db_lundef=false) each is a libFuzzer
# program: build/test/fuzz/fuzz_NAME -max_total_time=300 CORPUS.
fuzz_targets = {}
fuzz_targets += {'advert': {
  'sources': files('advert.cpp'),
  'dependencies': [vrrp_core_dep],
}}
fuzz_targets += {'bfd': {
  'sources': files('bfd.cpp'),
  'dependencies': [bfd_core_dep],
}}
fuzz_targets += {'config': {
  'sources': files('config.cpp'),
  'dependencies': [parser_dep],
}}
fuzz_targets += {'netlink': {
  'sources': files('netlink.cpp'),
  'dependencies': [netlink_dep],
}}
fuzz_targets += {'checks': {
  'sources': files('checks.cpp'),
  'dependencies': [checkers_dep],
}}
fuzz_targets += {'answers': {
  'sources': files('answers.cpp'),
  'dependencies': [daemon_dep],
}}
fuzz_targets += {'ipvs': {
  'sources': files('ipvs.cpp'),
  'dependencies': [netlink_dep],
}}

fuzz_driver = get_option('fuzz') ? [] : files('replay.cpp')
fuzz_link_args = get_option('fuzz') ? ['-fsanitize=fuzzer'] : []
foreach name, target : fuzz_targets
  fuzz_target = executable('fuzz_' + name, target['sources'], fuzz_driver,
    implicit_include_directories: false,
    link_args: fuzz_link_args,
    dependencies: target['dependencies'])
  corpus = meson.current_source_dir() / 'corpus' / name
  test('replay ' + name, fuzz_target,
    args: get_option('fuzz') ? ['-runs=0', corpus] : [corpus], suite: 'fuzz', timeout: 120)
endforeach
