parser_data = declare_dependency(compile_args: [
  '-DMISTAKES_DATA="' + meson.project_source_root() / 'test/data/mistakes' + '"',
  '-DADVICE_DATA="' + meson.project_source_root() / 'test/data/advice' + '"',
  '-DNGINX_PAIR_DATA="' + meson.project_source_root() / 'test/data/nginx_pair' + '"',
])
unit_tests += {'parser': {
  'sources': files('advice_test.cpp', 'bounds_test.cpp', 'cautions_test.cpp', 'cluster_test.cpp', 'complaints_test.cpp', 'needless_test.cpp', 'file_reader_test.cpp', 'findings_test.cpp',
    'commands_test.cpp', 'grammar_test.cpp', 'hmac_keys_test.cpp', 'keywords_test.cpp',
    'load_test.cpp', 'meaning_test.cpp', 'odd_lines_test.cpp', 'old_releases_test.cpp', 'machine_test.cpp', 'mistakes_test.cpp',
    'reload_loss_test.cpp', 'render_test.cpp', 'schema_test.cpp', 'secrets_test.cpp', 'source_test.cpp',
    'suggest_test.cpp', 'syntax_test.cpp'),
  'dependencies': [parser_dep, simulation_dep, parser_data],
}}
