"""A configuration that gives every table of the VRRP MIBs a row."""

from lab import config

ADDRESS = config.V3.virtual_address
SCRIPT = config.block("vrrp_script chk", 'script "/usr/bin/test -e /run"', "interval 1", "weight 10", "rise 2", "fall 3")
FILE = config.block("track_file tf", "file /run/lab/number", "weight 2", "init_file 5")
PROCESS = config.block("vrrp_track_process tp", "process sleep 1234", "weight 3", "quorum 1", "delay 0.5")
RICH = config.instance(
    "priority 100", "advert_int 1", 'notify_master "/usr/bin/true up"', 'notify_backup "/usr/bin/true down"',
    'notify_fault "/usr/bin/true"', 'notify_stop "/usr/bin/true"', 'notify "/usr/bin/true any"', "notify_deleted",
    'notify_master_rx_lower_pri "/usr/bin/true"', "smtp_alert", "garp_master_refresh 60",
    config.block("track_script", "chk"), config.block("track_file", "tf"), config.block("track_process", "tp"),
    config.block("track_interface", "lo weight 5"), config.block("virtual_ipaddress", ADDRESS + "/24",
                                                                 "10.9.0.101/24 label eth0:1"),
    config.block("virtual_ipaddress_excluded", "fd00:9::100/64"),
    config.block("virtual_routes", "10.77.0.0/24 via 10.9.0.9 dev eth0"),
    config.block("virtual_rules", "from 10.9.0.100 table 100 priority 500"))
SECOND = config.instance(
    "priority 90", "version 2", "advert_int 1", "preempt_delay 3", config.block("authentication", "auth_type PASS", "auth_pass s3cr"),
    "unicast_src_ip 10.9.0.1", config.block("unicast_peer", "10.9.0.77"),
    config.block("virtual_ipaddress", "10.9.0.110/24"), name="VI_2", vrid=52)
MEMBERS = [config.instance("priority 90", "advert_int 1", config.block("virtual_ipaddress", f"10.9.0.12{number}/24"),
                           name=f"VI_{number}", vrid=60 + number) for number in (3, 4)]
GROUP = config.block("vrrp_sync_group G1", config.block("group", "VI_3", "VI_4"), 'notify_master "/usr/bin/true"')
EVERYTHING = config.whole(SCRIPT, FILE, PROCESS, RICH, SECOND, *MEMBERS, GROUP, globals_=(
    "script_user root", "notification_email_from k@example.org", "smtp_server 127.0.0.1 2525", "smtp_alert", "smtp_helo_name a.example.org",
    config.block("notification_email", "a@example.org", "b@example.org"), "process_names",
    "notify_fifo /run/lab/fifo", "vrrp_notify_priority_changes"))
