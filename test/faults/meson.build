# The daemon with a flaw in its parser, for test/system/checkers/fetch_test.py.
subverted = executable('subverted', 'subversion.cpp',
  objects: keepalived.extract_all_objects(recursive: false),
  link_args: '-Wl,--wrap=recv',
  implicit_include_directories: false,
  dependencies: [daemon_dep])
