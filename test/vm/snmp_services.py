"""The configuration of snmp_test.py."""

from lab.snmp import SOCKET

PORT = 8001
SERVERS = ("10.0.5.1", "10.0.5.2", "10.0.5.3")
SERVERS6 = ("fd00::1", "fd00::2")
SERVICE = "192.0.2.1"
TCP = "TCP_CHECK {\n connect_timeout 3\n connect_port %d\n }" % PORT


def server(address, port=PORT, *lines):
    return f" real_server {address} {port} {{\n " + "\n ".join(lines) + f"\n {TCP}\n }}\n"


# Everything a table shows, in another form in each service.
CONFIGURATION = f"""
global_defs {{
 script_user root
 router_id LAB
 enable_snmp_checker
 enable_traps
 snmp_socket {SOCKET}
 lvs_timeouts tcp 100 tcpfin 20 udp 60
 lvs_sync_daemon d0 VI id 5 maxlen 1400 port 8900 ttl 3 group 224.0.0.99
 smtp_alert true
 smtp_server 127.0.0.1 2525
 notification_email {{
  admin@example.org
 }}
 notification_email_from lab@example.org
}}
vrrp_instance VI {{
 interface d0
 virtual_router_id 9
 priority 100
 advert_int 1
 virtual_ipaddress {{
  10.0.5.100/32 dev d0
 }}
}}
virtual_server_group G {{
 192.0.2.16-18 8001
 192.0.2.30 8002
 fwmark 11
}}
virtual_server_group H {{
 192.0.2.40 0
}}
virtual_server_group UNUSED {{
 2001:db8::10-12 8001
 2001:db8::20 80
}}
virtual_server {SERVICE} {PORT} {{
 delay_loop 1
 delay_before_retry 0.5
 connect_timeout 2.5
 retry 2
 warmup 0
 lb_algo wrr
 lb_kind NAT
 protocol TCP
 persistence_timeout 77
 persistence_granularity 255.255.255.0
 quorum 5
 hysteresis 1
 quorum_up "/usr/bin/true up 1"
 quorum_down "/usr/bin/true down"
 virtualhost www.example.org
 snmp_name web
 alpha
 omega
 ha_suspend
 smtp_alert true
 sorry_server 10.0.5.9 {PORT}
{server(SERVERS[0], PORT, "weight 3", "uthreshold 100", "lthreshold 20", "snmp_name one",
        'notify_up "/usr/bin/true a"', "notify_down /usr/bin/true")}
{server(SERVERS[1], PORT, "weight 2", "inhibit_on_failure", "virtualhost two.example.org", "retry 1", "delay_loop 2", "smtp_alert false")}
{server(SERVERS[2], PORT, "weight 4", "retry 3", "alpha", "delay_before_retry 0.25", "warmup 1.5")}
}}
virtual_server fwmark 7 {{
 delay_loop 1
 retry 1
 warmup 0
 lb_kind DR
 persistence_timeout 40
 persistence_granularity 255.255.0.0
 weight 8
 inhibit_on_failure
{server(SERVERS[0], 0)}
{server(SERVERS[1], 0, "weight 0")}
}}
virtual_server group G {{
 delay_loop 1
 retry 1
 warmup 0
 lb_algo mh
 mh-port
 mh-fallback
 lb_kind TUN type gue port 6080 csum
 protocol TCP
{server(SERVERS[0])}
{server(SERVERS[2], PORT, "lvs_method TUN type gre")}
}}
virtual_server group H {{
 delay_loop 1
 retry 1
 warmup 0
 lb_algo sh
 sh-port
 flag-3
 lb_kind NAT
 persistence_timeout 50
 protocol UDP
 sorry_server 10.0.5.9 8002
 sorry_server_inhibit
 sorry_server_lvs_method DR
{server(SERVERS[1], PORT)}
}}
virtual_server 2001:db8::1 {PORT} {{
 delay_loop 1
 retry 1
 warmup 0
 lb_algo rr
 lb_kind NAT
 protocol SCTP
 persistence_timeout 60
 persistence_granularity 64
{server(SERVERS6[0])}
{server(SERVERS6[1], 8002, "weight 7")}
}}
virtual_server 192.0.2.2 53 {{
 delay_loop 1
 retry 1
 warmup 0
 lb_algo rr
 lb_kind NAT
 ops
 protocol UDP
{server(SERVERS[0])}
}}
virtual_server 192.0.2.3 80 {{
 lb_kind NAT
 protocol TCP
 real_server {SERVERS[0]} 80 {{
 }}
}}
"""
