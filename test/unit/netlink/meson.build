unit_tests += {'netlink': {
  'sources': files('address_test.cpp', 'batch_test.cpp', 'iproute_names_test.cpp',
    'ipvs_test.cpp', 'link_test.cpp', 'message_test.cpp',
    'notification_filter_test.cpp', 'link_cache_test.cpp', 'route_cache_test.cpp',
    'route_test.cpp', 'rule_test.cpp', 'virtual_link_test.cpp'),
  'dependencies': [netlink_dep],
}}
