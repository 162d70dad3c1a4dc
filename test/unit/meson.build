catch2 = dependency('catch2', required: get_option('tests'), include_type: 'system')
if not catch2.found()
  test('unit tests', find_program('sh'),
    args: ['-c', 'echo "skipped: Catch2 was not found when this build was configured"; exit 77'],
    suite: 'unit',
    verbose: true)
  subdir_done()
endif
# Clang warns of the __COUNTER__ in Catch2's macros.
catch2 = declare_dependency(dependencies: catch2, compile_args: compiler.get_supported_arguments('-Wno-c2y-extensions'))

# Tests run for a moment and compile for minutes: only what they test is optimized. Each
# file has helpers with short names, and a namespace of its own for them, which lets a unity build join it.
quick = ['optimization=0']

# One runner per directory under test, so that a change rebuilds and reruns little.
# Each subdirectory adds itself: unit_tests += {'name': {'sources': …, 'dependencies': […]}}.
catch_main = static_library('catch_main', 'main.cpp',
  dependencies: catch2,
  override_options: quick)

# The tests need their own precompiled header, which is made as in contrib/precompiled.
precompiled_for_tests = declare_dependency()
if use_precompiled
  headers = [include_directories('precompiled', '.'), include_roots['parser']]
  holder = static_library('test_headers', empty_source,
    cpp_pch: 'precompiled/test_headers.hpp',
    include_directories: headers,
    dependencies: [base_dep, catch2],
    override_options: quick)
  precompiled_for_tests = declare_dependency(
    sources: custom_target(output: 'test_stamp.hpp', input: holder, command: ['touch', '@OUTPUT@']),
    include_directories: [holder.private_dir_include(), headers],
    compile_args: ['-fpch-deps', '-include', 'test_headers.hpp', '-include', 'test_stamp.hpp'])
endif

configure_file(input: 'ipv4_settings.hpp.in', output: 'ipv4_settings.hpp',
  configuration: {'SCRIPT': import('fs').read('../lab/ipv4_settings.sh')})

unit_tests = {}
subdir('base')
subdir('event')
subdir('bfd')
subdir('parser')
subdir('netlink')
subdir('netlink_kernel')
subdir('vrrp')
subdir('simulation')
subdir('vrrp_kernel')
subdir('vrrp_engine')
subdir('checkers')
subdir('checkers_kernel')
subdir('daemon')
subdir('status')

# With sanitizers the parser's cases together come near the limit of CPU time, so the lengthy ones are a test of their own.
# The timeout leaves room for that limit on a busy machine.
foreach name, unit : unit_tests
  program = executable('unit_' + name, unit['sources'],
    link_with: catch_main,
    implicit_include_directories: false,
    include_directories: include_directories('.'),
    dependencies: [precompiled_for_tests, unit['dependencies'], catch2],
    override_options: quick)
  if name == 'parser'
    test(name, program, args: '~[lengthy]', suite: 'unit', timeout: 60)
    test(name + ', lengthy', program, args: '[lengthy]', suite: 'unit', timeout: 60)
  else
    test(name, program, suite: 'unit')
  endif
endforeach
