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
