# For `promtool test rules`: each alert has a case that must fire, and similar cases that must not.
rule_files: [../../../contrib/prometheus/alerts.yml, ../../../contrib/prometheus/other-names.yml]
evaluation_interval: 15s

tests:
  - name: a stable pair, a failover, and addresses that several virtual routers share
    interval: 15s
    input_series:
      - {series: 'up{job="keepalived", instance="lb1"}', values: "1x40"}
      - {series: 'keepalived_up{job="keepalived", instance="lb1"}', values: "1x40"}
      # lb2 takes over, and is scraped 15 s before lb1.
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_1", vrid="51", ip_address="10.0.0.100/24"}', values: "2x10 1x30"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_1", vrid="51", ip_address="10.0.0.100/24"}', values: "1x9 2x31"}
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_6", vrid="52", ip_address="fe80::1/64"}', values: "2x40"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_7", vrid="53", ip_address="fe80::1/64"}', values: "2x40"}
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_8", vrid="54", ip_address=""}', values: "2x40"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_9", vrid="55", ip_address=""}', values: "2x40"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_8", vrid="54", ip_address=""}', values: "1x40"}
      - {series: 'keepalived_near_failovers_total{instance="lb2", iname="VI_1"}', values: "3x40"}
      - {series: 'keepalived_second_masters_total{instance="lb2", iname="VI_1"}', values: "1x40"}
      - {series: 'keepalived_config_last_reload_successful{instance="lb1"}', values: "1x40"}
      - {series: 'keepalived_lvs_server_up{instance="lb1", service="s", server="one"}', values: "1x40"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 3m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: []}

  - name: each failure fires its alert
    interval: 15s
    input_series:
      - {series: 'keepalived_up{instance="gone"}', values: "0x40"}
      - {series: 'up{job="keepalived", instance="off"}', values: "0x40"}
      - {series: 'up{job="another", instance="off"}', values: "0x40"}
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_1", vrid="51", intf="eth0", ip_address="10.0.0.100/24"}', values: "2x40"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_1", vrid="52", intf="eth0", ip_address="10.0.0.100/24"}', values: "2x40"}
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_2", vrid="61", intf="eth0", ip_address="10.0.0.101/24"}', values: "3x40"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_2", vrid="61", intf="eth0", ip_address="10.0.0.101/24"}', values: "1x40"}
      - {series: 'keepalived_near_failovers_total{instance="lb2", iname="VI_2"}', values: "0x10 1x30"}
      - {series: 'keepalived_second_masters_total{instance="lb1", iname="VI_1"}', values: "0x10 1x30"}
      - {series: 'keepalived_config_last_reload_successful{instance="lb1"}', values: "0x40"}
      - {series: 'keepalived_lvs_server_up{instance="lb1", service="s", server="one"}', values: "0x40"}
      - {series: 'keepalived_lvs_server_up{instance="lb1", service="s", server="two"}', values: "1x40"}
    promql_expr_test:
      - expr: count by (alertname, instance, ip_address, iname, server) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="KeepalivedDown", instance="gone"}', value: 1}
          - {labels: '{alertname="KeepalivedDown", instance="off"}', value: 1}
          - {labels: '{alertname="KeepalivedTwoMasters", ip_address="10.0.0.100/24"}', value: 1}
          - {labels: '{alertname="KeepalivedNoMaster", ip_address="10.0.0.101/24"}', value: 1}
          - {labels: '{alertname="KeepalivedFault", instance="lb1", iname="VI_2"}', value: 1}
          - {labels: '{alertname="KeepalivedNearly", instance="lb2", iname="VI_2"}', value: 1}
          - {labels: '{alertname="KeepalivedSecondMaster", instance="lb1", iname="VI_1"}', value: 1}
          - {labels: '{alertname="KeepalivedReloadRefused", instance="lb1"}', value: 1}
          - {labels: '{alertname="KeepalivedServerDown", instance="lb1", server="one"}', value: 1}

  - name: a failing check, another problem, and a VIP whose nodes have all stopped
    interval: 1m
    input_series:
      - {series: 'keepalived_script_status{instance="lb1", name="chk"}', values: "0x10"}
      - {series: 'keepalived_health_problems{instance="lb1", kind="vip_missing", level="critical"}', values: "1x10"}
      - {series: 'keepalived_vrrp_state{instance="lb3", iname="VI_1", ip_address="10.0.0.100/24"}', values: "2x3 stale"}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="KeepalivedCheckFails", severity="warning"}', value: 1}
          - {labels: '{alertname="KeepalivedUnhealthy", severity="critical"}', value: 1}
          - {labels: '{alertname="KeepalivedNoMaster", severity="critical"}', value: 1}

  - name: a VIP that was removed on purpose is no outage, even if a node stops later; the loss of a VRRP process is one
    interval: 1m
    input_series:
      - {series: 'keepalived_up{instance="lb1"}', values: "1x20"}
      - {series: 'keepalived_up{instance="lb2"}', values: "1x7 0x12"}
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_1", ip_address="10.0.0.1/24"}', values: "2x4 stale"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_1", ip_address="10.0.0.1/24"}', values: "1x4 stale"}
      - {series: 'keepalived_up{instance="lb3"}', values: "1x20"}
      - {series: 'keepalived_health_problems{instance="lb3", kind="process_died", level="critical"}', values: "_x5 1x15"}
      - {series: 'keepalived_vrrp_state{instance="lb3", iname="VI_2", ip_address="10.0.0.2/24"}', values: "2x4 stale"}
    promql_expr_test:
      - expr: count by (ip_address) (ALERTS{alertname="KeepalivedNoMaster", alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{ip_address="10.0.0.2/24"}', value: 1}
      - expr: count by (ip_address) (ALERTS{alertname="KeepalivedNoMaster", alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{ip_address="10.0.0.2/24"}', value: 1}

  - name: a master whose exporter is down is no outage while a backup receives its adverts
    interval: 30s
    input_series:
      - {series: 'up{instance="lb1", job="keepalived"}', values: "1x9 0x70"}
      - {series: 'keepalived_up{instance="lb1"}', values: "1x9 stale"}
      - {series: 'keepalived_up{instance="lb2"}', values: "1x80"}
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_1", ip_address="10.0.0.1/24"}', values: "2x9 stale"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_1", ip_address="10.0.0.1/24"}', values: "1x80"}
      - {series: 'keepalived_advertisements_received_total{instance="lb2", iname="VI_1"}', values: "0+30x80"}
      # The backup receives nothing, and does not take over.
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_2", ip_address="10.0.0.2/24"}', values: "2x9 stale"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_2", ip_address="10.0.0.2/24"}', values: "1x80"}
      - {series: 'keepalived_advertisements_received_total{instance="lb2", iname="VI_2"}', values: "0+30x9 270x70"}
      # The other node is in FAULT.
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_3", ip_address="10.0.0.3/24"}', values: "2x9 stale"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_3", ip_address="10.0.0.3/24"}', values: "3x80"}
      # The master has never had this VIP.
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_4", ip_address="10.0.0.4/24"}', values: "1x80"}
      - {series: 'keepalived_advertisements_received_total{instance="lb2", iname="VI_4"}', values: "0+30x80"}
    promql_expr_test:
      - expr: count by (ip_address) (ALERTS{alertname="KeepalivedNoMaster", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{ip_address="10.0.0.2/24"}', value: 1}
          - {labels: '{ip_address="10.0.0.3/24"}', value: 1}
          - {labels: '{ip_address="10.0.0.4/24"}', value: 1}
      - expr: count by (ip_address) (ALERTS{alertname="KeepalivedNoMaster", alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{ip_address="10.0.0.2/24"}', value: 1}
          - {labels: '{ip_address="10.0.0.3/24"}', value: 1}
          - {labels: '{ip_address="10.0.0.4/24"}', value: 1}

  - name: a VIP that keeps moving fires one alert for its node, and a few planned moves fire none
    interval: 1m
    input_series:
      - {series: 'keepalived_become_master_total{instance="counted", iname="VI_1"}', values: "0+1x15 15x20"}
      - {series: 'keepalived_become_master_total{instance="counted", iname="VI_2"}', values: "0+1x15 15x20"}
      - {series: 'keepalived_health_problems{instance="reported", kind="flapping", level="warning"}', values: "1x15 stale"}
      - {series: 'keepalived_become_master_total{instance="planned", iname="VI_1"}', values: "0+1x5 5x30"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="KeepalivedFlapping", instance="counted"}', value: 1}
          - {labels: '{alertname="KeepalivedFlapping", instance="reported"}', value: 1}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 30m, exp_samples: []}

  - name: the other exporter's names and labels
    interval: 15s
    input_series:
      - {series: 'keepalived_vrrp_state{job="k", instance="lb1", iname="VI_1", vrid="51", intf="eth0", ip_address="10.0.0.100/24"}', values: "1 2 2"}
      - {series: 'keepalived_vrrp_state{job="k", instance="lb1", iname="VI_1", vrid="51", intf="eth1", ip_address="10.0.0.101/24"}', values: "1 2 2"}
      - {series: 'keepalived_become_master_total{job="k", instance="lb1", iname="VI_1", vrid="51", intf="eth0"}', values: "7 8 8"}
      - {series: 'keepalived_lvs_server_connections_total{instance="lb1", service="[10.0.0.1]:tcp:443", server="[10.0.1.11]:tcp:443"}', values: "5x2"}
      - {series: 'keepalived_lvs_server_connections_total{instance="lb1", service="[10.0.0.1]:tcp:443", server="[10.0.1.12]:tcp:443"}', values: "6x2"}
      - {series: 'keepalived_lvs_server_sent_packets_total{instance="lb1", service="[10.0.0.1]:udp:53", server="[10.0.1.11]:udp:53"}', values: "7x2"}
    promql_expr_test:
      - expr: keepalived_lvs_vip_out_packets
        eval_time: 30s
        exp_samples: [{labels: 'keepalived_lvs_vip_out_packets{instance="lb1", addr="10.0.0.1:53", proto="17"}', value: 7}]
      - expr: keepalived_vrrp_become_master
        eval_time: 0s
        exp_samples: [{labels: 'keepalived_vrrp_become_master{job="k", instance="lb1", name="VI_1", vrid="51", intf="eth0", state="BACKUP"}', value: 7}]
      - expr: keepalived_vrrp_become_master
        eval_time: 30s
        exp_samples: [{labels: 'keepalived_vrrp_become_master{job="k", instance="lb1", name="VI_1", vrid="51", intf="eth0", state="MASTER"}', value: 8}]
      - expr: keepalived_lvs_rs_conn{addr="10.0.1.11:443"}
        eval_time: 30s
        exp_samples: [{labels: 'keepalived_lvs_rs_conn{instance="lb1", vip="10.0.0.1:443", addr="10.0.1.11:443", proto="6"}', value: 5}]
      - expr: keepalived_lvs_vip_conn
        eval_time: 30s
        exp_samples: [{labels: 'keepalived_lvs_vip_conn{instance="lb1", addr="10.0.0.1:443", proto="6"}', value: 11}]

  - name: a standby fires no alert while it hears a master, also if that master does not answer Prometheus
    interval: 15s
    input_series:
      - {series: 'up{instance="db1"}', values: "1x40"}
      - {series: 'keepalived_vrrp_state{instance="db1", iname="db", ip_address="10.0.0.100/24"}', values: "2x10 stale"}
      - {series: 'keepalived_vrrp_state{instance="db2", iname="db", ip_address="10.0.0.100/24"}', values: "3x80"}
      - {series: 'keepalived_vrrp_standby{instance="db2", iname="db"}', values: "1x36 0x43"}
      - {series: 'keepalived_advertisements_received_total{instance="db2", iname="db"}', values: "0+15x36 540x43"}
      - {series: 'keepalived_script_status{instance="db2", name="primary"}', values: "0x80"}
      - {series: 'keepalived_script_standby{instance="db2", name="primary"}', values: "1x80"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 8m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="KeepalivedNoMaster"}', value: 1}
          - {labels: '{alertname="KeepalivedFault"}', value: 1}
