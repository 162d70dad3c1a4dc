# Text to typed configuration; knows nothing of the rest of the house.

parser_lib = static_library('parser',
  # 1: source
  'file_reader.cpp', 'fragment.cpp', 'include.cpp', 'parameters.cpp', 'repetition.cpp',
  'braces.cpp', 'snapshot.cpp', 'source.cpp', 'source_reader.cpp',
  # 2: grammar
  'atoms.cpp', 'tree.cpp', 'words.cpp',
  # 3: schema
  'argument.cpp', 'schema.cpp', 'suggest.cpp', 'values.cpp', 'values_checker.cpp', 'values_command.cpp',
  'values_global.cpp',
  'schema_address.cpp', 'schema_checker.cpp', 'schema_global.cpp', 'schema_global_lines.cpp',
  'schema_group.cpp', 'schema_root.cpp', 'schema_route.cpp', 'schema_rule.cpp',
  'schema_service.cpp', 'schema_track.cpp', 'schema_vrrp.cpp', 'schema_vrrp_lines.cpp',
  # 4: model
  'build.cpp', 'check_addresses.cpp', 'check_commands.cpp', 'check_config.cpp', 'check_host.cpp',
  'check_globals.cpp', 'check_links.cpp', 'check_paths.cpp', 'check_probes.cpp', 'route_faults.cpp',
  'check_instances.cpp', 'check_routes.cpp', 'check_services.cpp', 'check_trackers.cpp', 'check_weights.cpp',
  'defaults.cpp', 'load.cpp', 'model.cpp', 'tracked.cpp',
  # several nodes
  'cluster.cpp', 'cluster_addresses.cpp', 'cluster_adverts.cpp', 'cluster_checks.cpp', 'cluster_groups.cpp',
  'cluster_nodes.cpp', 'cluster_services.cpp',
  # what there is to say
  'diagnostics.cpp', 'dump.cpp', 'finding_kinds.cpp', 'invisible.cpp', 'json.cpp',
  'places.cpp', 'reload_loss.cpp', 'render.cpp', 'render_machine.cpp',
  'schema_json.cpp',
  'secret_mask.cpp', 'secrets.cpp',
  include_directories: include_roots['parser'],
  implicit_include_directories: false,
  dependencies: [base_dep, boost, fmt])

parser_dep = declare_dependency(
  link_with: parser_lib,
  include_directories: include_roots['parser'],
  dependencies: [base_dep])
