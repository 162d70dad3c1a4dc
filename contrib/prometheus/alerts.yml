# Alerts on the metrics of `keepalivedctl metrics`. In prometheus.yml:
#
#   rule_files: [/usr/share/sempervivum/prometheus/*.yml]
#   scrape_configs: [{job_name: keepalived, static_configs: [{targets: ["lb1:9165", "lb2:9165"]}]}]
#
# Scrape all nodes that share a VIP, at least twice a minute. If several sites use the same private addresses,
# give them a label that distinguishes them, and add it to each `by` clause.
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

      # Link-local VIPs are excluded because many virtual routers use the same one. So are instances without a VIP.
      - alert: KeepalivedTwoMasters
        expr: count by (ip_address) (keepalived_vrrp_state{ip_address!~"|fe80:.*"} == 2) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Split brain: {{ $value }} nodes are master of VIP {{ $labels.ip_address }}"
          description: "Run `keepalivedctl -H lb1,lb2` with the names of your nodes to find the cause."

      # The VIPs that each node has in its configuration. A node that cannot list them keeps those of its last answer,
      # for as long as it is a target. A VIP that a reload removes disappears at once.
      - record: keepalived:vip:configured
        expr: >
          group by (instance, ip_address) (keepalived_vrrp_state{ip_address!~"|fe80:.*"})
          or (
            keepalived:vip:configured
            and on (instance) (up or last_over_time(keepalived_vrrp_state[15m]))
            unless on (instance)
              (keepalived_up == 1 unless on (instance) keepalived_health_problems{kind=~"process_died|waiting"})
          )

      # A node that does not answer is still master if a backup receives adverts; KeepalivedDown reports that node.
      # A VIP that no node has reported for 15 minutes is left to KeepalivedDown too.
      - alert: KeepalivedNoMaster
        expr: >
          count by (ip_address) (keepalived:vip:configured)
          and on (ip_address) last_over_time(keepalived_vrrp_state[15m])
          unless on (ip_address) keepalived_vrrp_state == 2
          unless on (ip_address) (
            (keepalived:vip:configured unless on (instance, ip_address) keepalived_vrrp_state)
            and on (ip_address) (
              (keepalived_vrrp_state == 1 or (keepalived_vrrp_state and on (instance, iname) keepalived_vrrp_standby == 1))
              unless on (instance, iname) increase(keepalived_advertisements_received_total[1m]) == 0
            )
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Outage: no node is master of VIP {{ $labels.ip_address }}"

      - alert: KeepalivedFault
        expr: >
          max without (ip_address, intf) (keepalived_vrrp_state) == 3
          unless on (instance, iname) keepalived_vrrp_maintenance == 1
          unless on (instance, iname) keepalived_vrrp_standby == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.iname }} on {{ $labels.instance }} is in FAULT state and cannot take over"

      - alert: KeepalivedCheckFails
        expr: >
          keepalived_script_status == 0
          unless on (instance) keepalived_vrrp_maintenance == 1
          unless on (instance, name) keepalived_script_standby == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Check script {{ $labels.name }} is failing on {{ $labels.instance }}"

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
            kind!~"maintenance|process_hangs|fault|group_fault|near_failover|past_split_brain|reload_refused|server_down|flapping"
          }, "severity", "$1", "level", "(.*)") > 0
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} reports the health problem {{ $labels.kind }}"
          description: "`keepalivedctl health` on that node has the details."

      # The counter also counts planned moves, so its limit is high. It covers nodes that do not report the problem.
      - alert: KeepalivedFlapping
        expr: >
          group by (instance) (
            keepalived_health_problems{kind="flapping"} > 0 or increase(keepalived_become_master_total[15m]) >= 10
          )
        labels: {severity: warning}
        annotations:
          summary: "A VIP of {{ $labels.instance }} keeps moving"
          description: "`keepalivedctl events` on that node says why."

      - alert: KeepalivedNearly
        expr: increase(keepalived_near_failovers_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.iname }} on {{ $labels.instance }} nearly took over from a running master"

      - alert: KeepalivedSecondMaster
        expr: increase(keepalived_second_masters_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Split brain in the last hour: {{ $labels.iname }} on {{ $labels.instance }} saw a second master"

      - alert: KeepalivedReloadRefused
        expr: keepalived_config_last_reload_successful == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The last reload failed on {{ $labels.instance }}: the previous configuration is still running"

      - alert: KeepalivedServerDown
        expr: keepalived_lvs_server_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Real server {{ $labels.server }} of {{ $labels.service }} is down, seen from {{ $labels.instance }}"
