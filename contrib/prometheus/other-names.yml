# The names and labels of gen2brain/keepalived_exporter, for dashboards and alerts that were made for it.
groups:
  - name: keepalived-other-names
    rules:
      # The state of each instance, as a label.
      - record: keepalived:vrrp_state:info
        expr: >
          sum without (iname) (label_replace(max without (ip_address, intf) (keepalived_vrrp_state) == 0,
            "name", "$1", "iname", "(.*)")) * 0 + 1
        labels: {state: INIT}
      - record: keepalived:vrrp_state:info
        expr: >
          sum without (iname) (label_replace(max without (ip_address, intf) (keepalived_vrrp_state) == 1,
            "name", "$1", "iname", "(.*)")) * 0 + 1
        labels: {state: BACKUP}
      - record: keepalived:vrrp_state:info
        expr: >
          sum without (iname) (label_replace(max without (ip_address, intf) (keepalived_vrrp_state) == 2,
            "name", "$1", "iname", "(.*)")) * 0 + 1
        labels: {state: MASTER}
      - record: keepalived:vrrp_state:info
        expr: >
          sum without (iname) (label_replace(max without (ip_address, intf) (keepalived_vrrp_state) == 3,
            "name", "$1", "iname", "(.*)")) * 0 + 1
        labels: {state: FAULT}
      - record: keepalived_vrrp_advert_rcvd
        expr: >
          sum without (iname) (label_replace(keepalived_advertisements_received_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_advert_sent
        expr: >
          sum without (iname) (label_replace(keepalived_advertisements_sent_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_become_master
        expr: >
          sum without (iname) (label_replace(keepalived_become_master_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_release_master
        expr: >
          sum without (iname) (label_replace(keepalived_release_master_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_packet_len_err
        expr: >
          sum without (iname) (label_replace(keepalived_packet_length_errors_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_advert_interval_err
        expr: >
          sum without (iname) (label_replace(keepalived_advertisements_interval_errors_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_ip_ttl_err
        expr: >
          sum without (iname) (label_replace(keepalived_ip_ttl_errors_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_invalid_type_rcvd
        expr: >
          sum without (iname) (label_replace(keepalived_invalid_type_received_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_addr_list_err
        expr: >
          sum without (iname) (label_replace(keepalived_address_list_errors_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_invalid_authtype
        expr: >
          sum without (iname) (label_replace(keepalived_authentication_invalid_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_authtype_mismatch
        expr: >
          sum without (iname) (label_replace(keepalived_authentication_mismatch_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_auth_failure
        expr: >
          sum without (iname) (label_replace(keepalived_authentication_failure_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_pri_zero_rcvd
        expr: >
          sum without (iname) (label_replace(keepalived_priority_zero_received_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      - record: keepalived_vrrp_pri_zero_sent
        expr: >
          sum without (iname) (label_replace(keepalived_priority_zero_sent_total, "name", "$1", "iname", "(.*)"))
          * on (job, instance, name, vrid) group_left (state) keepalived:vrrp_state:info
      # Real servers: that exporter writes [10.0.1.11]:tcp:443 as 10.0.1.11:443, and the protocol as a number.
      - record: keepalived_lvs_rs_conn
        expr: >
          sum without (service, server) (
            label_replace(label_replace(label_replace(label_replace(keepalived_lvs_server_connections_total,
              "vip", "$1:$2", "service", "\\[(.*)\\]:[a-z]+:(.*)"),
              "addr", "$1:$2", "server", "\\[(.*)\\]:[a-z]+:(.*)"),
              "proto", "6", "server", ".*:tcp:.*"),
              "proto", "17", "server", ".*:udp:.*"))
      - record: keepalived_lvs_vip_conn
        expr: sum without (vip) (label_replace(sum without (addr) (keepalived_lvs_rs_conn), "addr", "$1", "vip", "(.*)"))
      - record: keepalived_lvs_rs_in_packets
        expr: >
          sum without (service, server) (
            label_replace(label_replace(label_replace(label_replace(keepalived_lvs_server_received_packets_total,
              "vip", "$1:$2", "service", "\\[(.*)\\]:[a-z]+:(.*)"),
              "addr", "$1:$2", "server", "\\[(.*)\\]:[a-z]+:(.*)"),
              "proto", "6", "server", ".*:tcp:.*"),
              "proto", "17", "server", ".*:udp:.*"))
      - record: keepalived_lvs_vip_in_packets
        expr: sum without (vip) (label_replace(sum without (addr) (keepalived_lvs_rs_in_packets), "addr", "$1", "vip", "(.*)"))
      - record: keepalived_lvs_rs_out_packets
        expr: >
          sum without (service, server) (
            label_replace(label_replace(label_replace(label_replace(keepalived_lvs_server_sent_packets_total,
              "vip", "$1:$2", "service", "\\[(.*)\\]:[a-z]+:(.*)"),
              "addr", "$1:$2", "server", "\\[(.*)\\]:[a-z]+:(.*)"),
              "proto", "6", "server", ".*:tcp:.*"),
              "proto", "17", "server", ".*:udp:.*"))
      - record: keepalived_lvs_vip_out_packets
        expr: sum without (vip) (label_replace(sum without (addr) (keepalived_lvs_rs_out_packets), "addr", "$1", "vip", "(.*)"))
      - record: keepalived_lvs_rs_in_bytes
        expr: >
          sum without (service, server) (
            label_replace(label_replace(label_replace(label_replace(keepalived_lvs_server_received_bytes_total,
              "vip", "$1:$2", "service", "\\[(.*)\\]:[a-z]+:(.*)"),
              "addr", "$1:$2", "server", "\\[(.*)\\]:[a-z]+:(.*)"),
              "proto", "6", "server", ".*:tcp:.*"),
              "proto", "17", "server", ".*:udp:.*"))
      - record: keepalived_lvs_vip_in_bytes
        expr: sum without (vip) (label_replace(sum without (addr) (keepalived_lvs_rs_in_bytes), "addr", "$1", "vip", "(.*)"))
      - record: keepalived_lvs_rs_out_bytes
        expr: >
          sum without (service, server) (
            label_replace(label_replace(label_replace(label_replace(keepalived_lvs_server_sent_bytes_total,
              "vip", "$1:$2", "service", "\\[(.*)\\]:[a-z]+:(.*)"),
              "addr", "$1:$2", "server", "\\[(.*)\\]:[a-z]+:(.*)"),
              "proto", "6", "server", ".*:tcp:.*"),
              "proto", "17", "server", ".*:udp:.*"))
      - record: keepalived_lvs_vip_out_bytes
        expr: sum without (vip) (label_replace(sum without (addr) (keepalived_lvs_rs_out_bytes), "addr", "$1", "vip", "(.*)"))
