# Alerts on what `keepalivedctl metrics` serves. In prometheus.yml:
#
#   rule_files: [/usr/share/sempervivum/prometheus/*.yml]
#   scrape_configs: [{job_name: keepalived, static_configs: [{targets: ["lb1:9165", "lb2:9165"]}]}]
#
# All nodes of an address have to be scraped, at least twice a minute. Sites that use the same private
# addresses need a label to tell them apart, named in each `by`.
groups:
  - name: keepalived
    rules:
      - alert: KeepalivedDown
        # A node whose last known state is maintenance may be rebooting.
        expr: >
          (keepalived_up == 0 or up{job="keepalived"} == 0)
          unless on (instance) min by (instance) (last_over_time(keepalived_vrrp_maintenance[1d])) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "keepalived does not answer on {{ $labels.instance }}"

      # Link-local addresses are the same in many virtual routers, and some instances have none.
      - alert: KeepalivedTwoMasters
        expr: count by (ip_address) (keepalived_vrrp_state{ip_address!~"|fe80:.*"} == 2) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes answer for {{ $labels.ip_address }}"
          description: "`keepalivedctl -H lb1,lb2` says why."

      - alert: KeepalivedNoMaster
        expr: >
          count by (ip_address) (last_over_time(keepalived_vrrp_state{ip_address!~"|fe80:.*"}[15m]))
          unless count by (ip_address) (keepalived_vrrp_state == 2)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node is master of {{ $labels.ip_address }}"

      - alert: KeepalivedFault
        expr: >
          max without (ip_address, intf) (keepalived_vrrp_state) == 3
          unless on (instance, iname) keepalived_vrrp_maintenance == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.iname }} on {{ $labels.instance }} cannot take over: fault"

      - alert: KeepalivedCheckFails
        expr: keepalived_script_status == 0 unless on (instance) keepalived_vrrp_maintenance == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} fails on {{ $labels.instance }}"

      - alert: KeepalivedLongMaintenance
        expr: max by (instance) (keepalived_vrrp_maintenance) == 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} has been in maintenance for a day"

      # Every other problem that `keepalivedctl health` reports.
      - alert: KeepalivedUnhealthy
        expr: >
          label_replace(keepalived_health_problems{
            kind!~"maintenance|process_hangs|fault|group_fault|near_failover|past_split_brain|reload_refused|server_down"
          }, "severity", "$1", "level", "(.*)") > 0
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} has a problem of the kind {{ $labels.kind }}"
          description: "`keepalivedctl health` on that node has the details."

      - alert: KeepalivedNearly
        expr: increase(keepalived_near_failovers_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.iname }} on {{ $labels.instance }} nearly took over from a running master"

      - alert: KeepalivedSecondMaster
        expr: increase(keepalived_second_masters_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.iname }} on {{ $labels.instance }} has heard a second master"

      - alert: KeepalivedReloadRefused
        expr: keepalived_config_last_reload_successful == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs an older configuration than its file has"

      - alert: KeepalivedServerDown
        expr: keepalived_lvs_server_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.server }} of {{ $labels.service }} is down for {{ $labels.instance }}"
