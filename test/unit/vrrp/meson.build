unit_tests += {'vrrp_core': {
  'sources': files(
    'protocol/advert_reject_test.cpp',
    'protocol/advert_test.cpp',
    'protocol/announcement_frame_test.cpp',
    'protocol/fast_failover_test.cpp',
    'protocol/file_number_test.cpp',
    'protocol/flap_detector_test.cpp',
    'protocol/handover_state_test.cpp',
    'protocol/heard_routers_test.cpp',
    'protocol/ipv4_packet_test.cpp',
    'protocol/peer_health_test.cpp',
    'protocol/replay_test.cpp',
    'protocol/switchover_test.cpp',
    'protocol/restore_limit_test.cpp',
    'protocol/router_bench.cpp',
    'protocol/router_reload_test.cpp',
    'protocol/router_stall_test.cpp',
    'protocol/router_test.cpp',
    'protocol/router_timing_test.cpp',
    'protocol/script_phase_test.cpp',
    'protocol/instance_overrides_test.cpp',
    'protocol/sync_group_bench.cpp',
    'protocol/sync_group_test.cpp',
    'protocol/tracking_test.cpp',
    'protocol/decision_text_test.cpp',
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
    'adverts/incoming_test.cpp',
    'driver/cluster_members_test.cpp',
    'engine/deferred_effects_test.cpp',
    'engine/state_counter_test.cpp',
    'kernel/link_settings_test.cpp',
    'kernel/primary_address_test.cpp',
    'kernel/shared_networks_test.cpp',
    'kernel/stale_connections_test.cpp',
    'notify/notice_test.cpp',
    'notify/notifier_test.cpp',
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
    'plan/stop_hold_test.cpp',
    'plan/track_rule_test.cpp',
    'plan/virtual_link_plan_test.cpp',
    'protocol/counters_test.cpp',
    'track/instance_health_test.cpp',
    'track/interface_facts_test.cpp',
    'track/process_match_test.cpp',
    'track/process_monitor_test.cpp',
    'track/script_monitor_test.cpp',
    'track/source_presence_test.cpp',
  ),
  'dependencies': [vrrp_dep, boost],
}}

# It replaces operator new, as the address sanitizer does.
if get_option('b_sanitize') == 'none'
  unit_tests += {'vrrp_allocation': {
    'sources': files('protocol/allocation_test.cpp'),
    'dependencies': [vrrp_core_dep, event_dep],
  }}
endif
