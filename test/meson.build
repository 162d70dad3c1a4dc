# A CPU time limit ends a test that loops, however busy the machine is. The wall-clock timeout only ends a test that
# blocks forever.
add_test_setup('patient', is_default: true,
  exe_wrapper: [find_program('prlimit'), '--cpu=300'],
  timeout_multiplier: 10)

if get_option('unit_tests')
  subdir('unit')
endif
subdir('sim')
subdir('faults')
subdir('fuzz')
subdir('corpus')
subdir('bench')

# These suites run many cases each, and show their progress or their reason to skip. Meson's MALLOC_PERTURB_ would make
# the daemon touch memory that it leaves unused otherwise.
if not meson.is_cross_build()
  foreach name, targets : {'lint': [], 'system': [keepalived, keepalivedctl, subverted, generated_files]}
    test(name, find_program('suite'),
      args: [name, meson.project_build_root()],
      depends: targets,
      env: {'MALLOC_PERTURB_': '0'},
      suite: name,
      is_parallel: false,
      priority: -1,
      timeout: 300,
      verbose: true)
  endforeach
endif
