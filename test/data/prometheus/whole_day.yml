# Like rules.yml, but without other-names.yml: no alert reads its rules, and a day of them takes promtool half a minute.
rule_files: [../../../contrib/prometheus/alerts.yml]
evaluation_interval: 15s

tests:
  - name: maintenance fires nothing but a reminder after a day, even while the service is stopped or the node reboots
    interval: 1m
    input_series:
      - {series: 'keepalived_vrrp_state{instance="lb1", iname="VI_1", ip_address="10.0.0.100/24"}', values: "3x10 stale _x9 3x1500"}
      - {series: 'keepalived_vrrp_maintenance{instance="lb1", iname="VI_1"}', values: "1x10 stale _x9 1x1500"}
      - {series: 'up{job="keepalived", instance="lb1"}', values: "1x10 0x9 1x1500"}
      - {series: 'keepalived_script_status{instance="lb1", name="chk"}', values: "0x10 stale _x9 0x1500"}
      - {series: 'keepalived_health_problems{instance="lb1", kind="maintenance", level="warning"}', values: "1x1520"}
      - {series: 'keepalived_vrrp_state{instance="lb2", iname="VI_1", ip_address="10.0.0.100/24"}', values: "2x1520"}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 18m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 23h, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25h
        exp_samples: [{labels: '{alertname="KeepalivedLongMaintenance"}', value: 1}]
