# The cluster under a virtual clock: `sim --seed N --trace` replays one run.
sim = executable('sim',
  'cluster.cpp', 'main.cpp', 'network.cpp', 'node.cpp', 'invariant_checker.cpp', 'replay_check.cpp', 'scenario.cpp',
  implicit_include_directories: false,
  include_directories: include_directories('..'),
  dependencies: [precompiled['library'], simulation_dep])

# Sanitizers cost a factor of ten or so.
sim_walks = get_option('b_sanitize') == 'none' ? '3000' : '100'
explore_args = get_option('b_sanitize') == 'none' ? [] : ['--deeper', '-5']
sim_seeds = get_option('b_sanitize') == 'none' ? '10000' : '500'
test('invariants', sim, args: ['--seeds', sim_seeds], suite: 'sim', timeout: 300)
if get_option('b_sanitize') == 'none'
  test('pinned decisions', find_program('pinned'), args: sim, suite: 'sim', timeout: 300)
endif
# Rare runs: a stop while the advert of a second master is in flight, and refused successors.
foreach seed : ['97570', '4021585', '4024911', '1027441', '3027742']
  test('seed ' + seed, sim, args: ['--seed', seed], suite: 'sim')
endforeach

# The invariant checker must detect each injected defect.
foreach defect : ['tie-break', 'ignores-higher', 'never-takes-over', 'takes-over-early', 'one-advert-only', 'keeps-vips', 'silent-stop', 'ignores-stall',
                 'yields-alone', 'forgets-source', 'ignores-faults', 'releases-early', 'releases-late']
  test('notices ' + defect, sim,
    args: ['--seeds', '200', '--break', defect, '--must-break'], suite: 'sim')
endforeach

# Everything that can happen to two or three nodes in a number of moves.
explore = executable('explore',
  'explore.cpp', 'model.cpp',
  implicit_include_directories: false,
  include_directories: include_directories('..'),
  dependencies: [vrrp_core_dep, event_dep])
test('exhaustive search', explore, args: explore_args, suite: 'sim', timeout: 300)
test('random walks', explore, args: ['--walks', sim_walks], suite: 'sim', timeout: 300)
# The long search tests the invariants, not memory safety.
flaws = get_option('b_sanitize') == 'none' ? ['ignores-higher', 'ungrouped', 'never-takes-over'] : ['ignores-higher', 'never-takes-over']
foreach flaw : flaws
  test('notices ' + flaw + ' nodes', explore, args: ['--flaw', flaw], suite: 'sim', timeout: 300)
endforeach
foreach flaw : ['ignores-stall', 'yields-alone']
  test('notices ' + flaw + ' nodes', explore, args: ['--walks', '100', '--flaw', flaw], suite: 'sim')
endforeach

# Random runs of clusters from configuration files, in the product's simulation library.
clusters = executable('clusters', 'clusters.cpp',
  implicit_include_directories: false,
  include_directories: include_directories('..'),
  dependencies: [precompiled['library'], simulation_dep])
test('clusters from files', clusters, args: [get_option('b_sanitize') == 'none' ? '2000' : '100'], suite: 'sim', timeout: 300)
foreach defect : ['ungrouped', 'never-preempts', 'adverts-lost', 'ignores-notify']
  test('notices ' + defect + ' clusters', clusters, args: ['200', '0', defect], suite: 'sim')
endforeach

# The commands of an operator among failing checks.
commands = executable('commands', 'commands.cpp',
  implicit_include_directories: false,
  include_directories: include_directories('..'),
  dependencies: [precompiled['library'], simulation_dep])
test('commands among failing checks', commands, args: [get_option('b_sanitize') == 'none' ? '2000' : '100'], suite: 'sim', timeout: 300)
test('notices endless holds', commands, args: ['500', '0', 'endless-hold'], suite: 'sim', timeout: 300)
