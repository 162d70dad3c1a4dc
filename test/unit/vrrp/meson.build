unit_tests += {'vrrp_core': {
  'sources': files(
    'advert_reject_test.cpp',
    'advert_test.cpp',
    'announcement_frame_test.cpp',
    'handover_state_test.cpp',
    'heard_routers_test.cpp',
    'file_number_test.cpp',
    'ipv4_packet_test.cpp',
    'reserve_test.cpp',
    'restore_limit_test.cpp',
    'standing_orders_test.cpp',
    'router_bench.cpp',
    'router_reload_test.cpp',
    'router_test.cpp',
    'router_timing_test.cpp',
    'script_phase_test.cpp',
    'sync_group_bench.cpp',
    'sync_group_test.cpp',
    'tracking_test.cpp',
    'repeated_advert_test.cpp',
    'advert_filter_test.cpp',
    'words_test.cpp',
    'replay_test.cpp',
  ),
  'dependencies': [vrrp_core_dep],
}}

unit_tests += {'vrrp_auth': {
  'sources': files(
    'auth_ah_test.cpp',
    'auth_hmac_test.cpp',
  ),
  'dependencies': [vrrp_auth_dep],
}}

unit_tests += {'vrrp': {
  'sources': files(
    'incoming_test.cpp',
    'counters_test.cpp',
    'deferred_effects_test.cpp',
    'notifier_test.cpp',
    'firewall_plan_test.cpp',
    'planned_resources_test.cpp',
    'instance_health_test.cpp',
    'interface_facts_test.cpp',
    'own_addresses_test.cpp',
    'notice_test.cpp',
    'plan_diff_test.cpp',
    'rare_list_test.cpp',
    'plan_settings_test.cpp',
    'plan_test.cpp',
    'planned_auth_test.cpp',
    'process_match_test.cpp',
    'process_monitor_test.cpp',
    'planned_route_test.cpp',
    'planned_rule_test.cpp',
    'planned_tracks_test.cpp',
    'track_rule_test.cpp',
    'resources_test.cpp',
    'primary_address_test.cpp',
    'script_monitor_test.cpp',
    'state_counter_test.cpp',
    'virtual_link_plan_test.cpp',
  ),
  'dependencies': [vrrp_dep, boost],
}}

# It replaces operator new, as the address sanitizer does.
if get_option('b_sanitize') == 'none'
  unit_tests += {'vrrp_allocation': {
    'sources': files('allocation_test.cpp'),
    'dependencies': [vrrp_core_dep, event_dep],
  }}
endif
