unit_tests += {'vrrp_core': {
  'sources': files(
    'packet/advert_reject_test.cpp',
    'packet/advert_test.cpp',
    'packet/announcement_frame_test.cpp',
    'packet/ipv4_packet_test.cpp',
    'router/decision_text_test.cpp',
    'router/fast_failover_test.cpp',
    'router/replay_test.cpp',
    'router/router_bench.cpp',
    'router/router_reload_test.cpp',
    'router/router_stall_test.cpp',
    'router/router_test.cpp',
    'router/router_timing_test.cpp',
    'router/switchover_test.cpp',
    'router/sync_group_bench.cpp',
    'router/sync_group_test.cpp',
    'driver/instance_overrides_test.cpp',
    'driver/peer_health_test.cpp',
    'driver/tracking_test.cpp',
    'kernel/restore_limit_test.cpp',
    'track/file_number_test.cpp',
    'track/script_phase_test.cpp',
    'adverts/heard_routers_test.cpp',
    'engine/flap_detector_test.cpp',
    'engine/handover_state_test.cpp',
  ),
  'dependencies': [vrrp_core_dep],
}}

unit_tests += {'vrrp_auth': {
  'sources': files(
    'auth/auth_ah_test.cpp',
    'auth/auth_hmac_test.cpp',
  ),
  'dependencies': [vrrp_auth_dep],
}}

unit_tests += {'vrrp_examination': {
  'sources': files(
    'examination/diagnosis_test.cpp',
    'examination/frames_test.cpp',
    'examination/probe_schedule_test.cpp',
  ),
  'dependencies': [vrrp_dep, boost],
}}

unit_tests += {'vrrp': {
  'sources': files(
    'plan/firewall_plan_test.cpp',
    'plan/own_addresses_test.cpp',
    'plan/plan_diff_test.cpp',
    'plan/plan_settings_test.cpp',
    'plan/plan_test.cpp',
    'plan/planned_auth_test.cpp',
    'plan/planned_resources_test.cpp',
    'plan/planned_route_test.cpp',
    'plan/planned_rule_test.cpp',
    'plan/planned_tracks_test.cpp',
    'plan/resources_test.cpp',
    'plan/stop_times_test.cpp',
    'plan/track_rule_test.cpp',
    'plan/virtual_link_plan_test.cpp',
    'driver/foreign_advert_test.cpp',
    'kernel/link_settings_test.cpp',
    'kernel/primary_address_test.cpp',
    'kernel/shared_networks_test.cpp',
    'kernel/stale_connections_test.cpp',
    'notify/notice_test.cpp',
    'notify/notifier_test.cpp',
    'track/instance_health_test.cpp',
    'track/interface_facts_test.cpp',
    'track/process_match_test.cpp',
    'track/process_monitor_test.cpp',
    'track/script_monitor_test.cpp',
    'track/source_presence_test.cpp',
    'track/trackers_test.cpp',
    'adverts/counters_test.cpp',
    'adverts/incoming_test.cpp',
    'engine/deferred_effects_test.cpp',
    'engine/instance_history_test.cpp',
    'engine/state_counter_test.cpp',
  ),
  'dependencies': [vrrp_dep, boost],
}}

# It replaces operator new, as the address sanitizer does.
if get_option('b_sanitize') == 'none'
  unit_tests += {'vrrp_allocation': {
    'sources': files('router/allocation_test.cpp'),
    'dependencies': [vrrp_core_dep, event_dep],
  }}
endif
