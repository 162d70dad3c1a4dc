catch2 = dependency('catch2', include_type: 'system')

# Tests run for a moment and compile for minutes: only what they test is optimized. Each
# file has helpers with short names, and a namespace of its own for them, which lets a unity build join it.
quick = ['optimization=0']

# One runner per directory under test, so that a change rebuilds and reruns little.
# Each subdirectory adds itself: unit_tests += {'name': {'sources': …, 'dependencies': […]}}.
catch_main = static_library('catch_main', 'main.cpp',
  dependencies: catch2,
  override_options: quick)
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

foreach name, unit : unit_tests
  test(name,
    executable('unit_' + name, unit['sources'],
      link_with: catch_main,
      implicit_include_directories: false,
      include_directories: include_directories('.'),
      dependencies: [unit['dependencies'], catch2],
      override_options: quick),
    suite: 'unit')
endforeach
