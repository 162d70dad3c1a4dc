"""Adverts and announcements of one master: how many, when, and in which order."""

import pytest

from lab import config, oracle

ADDRESS = config.V3.virtual_address


def start(node, *lines, protocol=config.V3):
    node.start(config.pair(protocol, 1, 100, *lines))
    node.wait_holds(protocol.virtual_address)


def bursts(node, address=ADDRESS, apart=0.5):
    """Returns [(seconds after the first advert, announcements)]; close announcements are grouped."""
    first = node.lab.capture.adverts()[0].stamp
    found = []
    for one in node.lab.capture.announcements(address):
        if found and one.stamp - first - found[-1][0] < apart:
            found[-1][1] += 1
        else:
            found.append([one.stamp - first, 1])
    return found


@pytest.mark.parametrize("lines, expected", (
    (("garp_master_delay 1",), ((0, 5), (1, 5))),
    (("garp_master_delay 1", "garp_master_repeat 2"), ((0, 2), (1, 2))),
    (("garp_master_delay 0",), ((0, 5),)),
    (("garp_master_delay 0", "garp_master_repeat 1", "garp_master_refresh 1", "garp_master_refresh_repeat 2"),
     ((0, 1), (1, 2), (2, 2))),
), ids=("two bursts", "shorter", "one burst", "refreshed"))
def test_garp_bursts_follow_the_garp_settings(subject, lines, expected):
    start(subject, *lines)
    adverts = subject.lab.capture.adverts
    subject.lab.watch.until(lambda: adverts(since=adverts()[0].stamp + 2.5), 10, "adverts for 2.5 s")
    found = [(seconds, count) for seconds, count in bursts(subject) if seconds < 2.5]
    assert [count for _, count in found] == [count for _, count in expected]
    # keepalived looks at its refresh timer only when it sends an advert
    assert all(abs(seen - wanted) < 0.25 for (seen, _), (wanted, _) in zip(found, expected)), found


def test_neighbour_advertisements_announce_ipv6_addresses(subject):
    protocol = config.PROTOCOLS[2]
    start(subject, "garp_master_delay 1", protocol=protocol)
    subject.lab.watch.observe(1.5)
    for address in (protocol.virtual_address, "fe80::100"):
        assert [count for _, count in bursts(subject, address)] == [5, 5]


def spaced(node, addresses, *lines, globals_=()):
    """Starts a master of `addresses`; returns the stamps of ten announcements."""
    own = config.instance("priority 100", "advert_int 0.1", "garp_master_delay 0", *lines,
                          config.block("virtual_ipaddress", *addresses))
    node.start(config.whole(own, globals_=globals_))
    node.lab.watch.until(lambda: len(node.lab.capture.announcements()) == 10, 10, "ten announcements")
    return [one.stamp for one in node.lab.capture.announcements()]


def test_garps_are_spaced_by_the_configured_interval(node):
    """Five rounds of two addresses, and no address twice before the other once."""
    stamps = spaced(node, ("10.9.0.100/24", "10.9.0.101/24"), globals_=("vrrp_garp_interval 0.05",))
    assert all(later - earlier > 0.045 for earlier, later in zip(stamps, stamps[1:])), stamps
    order = [one.address for one in node.lab.capture.announcements()]
    assert order == ["10.9.0.100", "10.9.0.101"] * 5


@pytest.mark.parametrize("instances", (1, 12), ids=("one instance", "an instance for each VIP"))
def test_a_later_garp_burst_does_not_postpone_vips_that_are_still_queued(node, instances):
    """A round takes 2.4 s, so the second burst and the refreshes are due before it has ended."""
    vips = [f"10.9.0.{100 + number}" for number in range(12)]
    blocks = [config.instance("priority 100", "advert_int 0.1", "garp_master_delay 1", "garp_master_refresh 1",
                              config.block("virtual_ipaddress", *vips[number::instances]),
                              name=f"VI_{number}", vrid=number + 1) for number in range(instances)]
    node.start(config.whole(*blocks, globals_=("vrrp_garp_interval 0.2",)))
    node.lab.watch.until(lambda: len(node.lab.capture.announcements()) >= 33, 20, "two rounds")
    order = [one.address for one in node.lab.capture.announcements()]
    # The first instance queues its repetition before the others have become master. A refresh may take a second
    # to come, and then waits for a round.
    assert set(order[:13]) == set(order[13:33]) == set(vips), order


def test_the_interfaces_of_a_garp_group_share_one_interval(node):
    node.run("ip", "link", "add", "d0", "type", "veth", "peer", "name", "d1")
    for link in ("d0", "d1"):
        node.run("ip", "link", "set", link, "up")
    group = config.block("garp_group", "garp_interval 0.05", "interfaces {\n eth0 d0\n}")
    own = config.instance("priority 100", "advert_int 0.1", "garp_master_delay 0",
                          config.block("virtual_ipaddress", "10.9.0.100/24", "10.9.7.1/24 dev d0"))
    node.start(group + config.whole(own))
    node.lab.watch.until(lambda: len(node.lab.capture.announcements()) == 5, 10, "those of eth0")
    stamps = [one.stamp for one in node.lab.capture.announcements()]
    assert all(later - earlier > 0.09 for earlier, later in zip(stamps, stamps[1:])), stamps


def test_no_garp_stays_queued_after_leaving_master(node):
    own = config.pair(config.V3, 1, 100, "garp_master_delay 0", "garp_master_repeat 20")
    node.start(own.replace("router_id lab", "router_id lab\n    vrrp_garp_interval 0.1"))
    node.lab.watch.until(lambda: len(node.lab.capture.announcements()) == 2, 10, "the first")
    node.daemon.stop()
    count = len(node.lab.capture.announcements())
    node.lab.watch.observe(0.5)
    assert len(node.lab.capture.announcements()) == count < 10


def test_interfaces_without_adverts_get_periodic_garps(subject):
    """Only one address per interface is announced, and only on VMACs unless all interfaces are selected."""
    excluded = config.block("virtual_ipaddress_excluded", "fd00:9::7/64", "fd00:9::8/64", "10.9.0.102/24")
    start(subject, "use_vmac_addr", "garp_extra_if 1", "garp_master_delay 0", "garp_master_repeat 1", excluded)
    subject.lab.watch.observe(2.5)
    for address, times in (("fd00:9::7", (0, 1, 2)), ("fd00:9::8", (0,)), ("10.9.0.102", (0,)), (ADDRESS, (0,))):
        seen = bursts(subject, address)
        assert [count for _, count in seen] == [1] * len(times), address
        assert all(abs(at - wanted) < 0.2 for (at, _), wanted in zip(seen, times)), seen


def test_min_garp_announces_once(subject):
    subject.start(config.whole(config.pair_instance(config.V3, 1, 100), globals_=("vrrp_min_garp",)))
    subject.wait_holds(ADDRESS)
    subject.lab.watch.observe(1)
    assert [count for _, count in bursts(subject)] == [1]


def test_the_first_advert_is_sent_before_the_first_garp(subject):
    start(subject)
    subject.lab.watch.until(lambda: subject.lab.capture.announcements(ADDRESS), 2, "an announcement")
    assert subject.lab.capture.adverts()[0].stamp < subject.lab.capture.announcements(ADDRESS)[0].stamp


@pytest.mark.alone
def test_adverts_keep_to_their_schedule_and_do_not_drift(node, slack):
    """keepalived counts from its last send and loses 0.1 to 0.2 ms with each advert."""
    start(node)
    node.lab.wait_adverts(60, within=10)
    stamps = [advert.stamp for advert in node.lab.capture.adverts()]
    behind = [stamp - number * config.V3.interval for number, stamp in enumerate(stamps)]
    drift = (min(behind[40:]) - min(behind[:20])) / 40
    assert abs(drift) < 0.00005 * slack


def test_many_instances_on_one_interface_do_not_disturb_each_other(subject):
    blocks = [config.instance("priority 100", "advert_int 0.2", config.block("virtual_ipaddress", f"10.9.4.{vrid}/24"),
                              name=f"VI_{vrid}", vrid=vrid) for vrid in range(1, 51)]
    subject.start(config.whole(*blocks))
    for vrid in range(1, 51):
        subject.wait_holds(f"10.9.4.{vrid}")
    subject.lab.wait_adverts(200, within=5)
    heard = {advert.vrid: advert.addresses for advert in subject.lab.capture.adverts()}
    assert heard == {vrid: (f"10.9.4.{vrid}",) for vrid in range(1, 51)}


@pytest.mark.parametrize("protocol, burst, frame", (
    (config.V3, "gratuitous ARPs", "gratuitous ARP"),
    (config.PROTOCOLS[2], "Unsolicited Neighbour Adverts", "unsolicited Neighbour Advert")), ids=("IPv4", "IPv6"))
@pytest.mark.parametrize("lines, interface", (((), "eth0"), (("use_vmac vm",), "vm")), ids=("plain", "VMAC"))
def test_the_detailed_log_names_each_burst_and_each_announcement(subject, protocol, burst, frame, lines, interface):
    start(subject, "garp_master_delay 0", "garp_master_repeat 3", *lines, protocol=protocol)
    log, place = subject.daemon.log, f"on {interface} for {protocol.virtual_address}"
    subject.lab.watch.until(lambda: log.count(f"Sending {frame} {place}") == 3, 10, "a line for each announcement")
    assert log.count(f"(VI_1) Sending/queueing {burst} {place}") == 1


def test_no_announcement_is_logged_for_a_vip_that_the_kernel_has_refused(node):
    node.run("sysctl", "-qw", "net.ipv6.conf.eth0.disable_ipv6=1")
    start(node, "garp_master_delay 0", "garp_master_repeat 3", config.block("virtual_ipaddress_excluded", "fd00:9::100/64"))
    node.lab.watch.until(lambda: node.daemon.log.count(f"Sending gratuitous ARP on eth0 for {ADDRESS}") == 3, 10, "the GARPs")
    assert not node.daemon.logged("Sending.*fd00:9::100")
    node.run("sysctl", "-qw", "net.ipv6.conf.eth0.disable_ipv6=0")
    node.daemon.wait_logged("Sending.*fd00:9::100")


def test_announcements_are_logged_only_with_log_detail(node):
    node.start(config.pair(config.V3, 1, 100), options=("--dont-fork", "--log-console"))
    node.lab.wait_adverts(3)
    node.daemon.stop()
    assert node.lab.capture.announcements(ADDRESS) and not node.daemon.logged("gratuitous")


@pytest.mark.alone
def test_logging_the_announcements_of_many_vips_delays_no_advert(node, slack):
    vips = [f"10.8.{number // 250}.{number % 250 + 1}/32" for number in range(1000)]
    node.start(config.pair(config.V3, 1, 100, "garp_master_delay 1", config.block("virtual_ipaddress_excluded", *vips)))
    log = node.daemon.log
    node.lab.watch.poll(lambda: sum(line.startswith("Sending gratuitous ARP") for line in log) == 10 * 1001, 20, "both bursts")
    node.lab.wait_adverts(2)
    # The second burst, unlike the first, does not coincide with the setting of the VIPs.
    assert oracle.worst_lateness(node.lab.capture.adverts()[7:], config.V3.interval) < 0.01 * slack


@pytest.mark.alone
@pytest.mark.parametrize(("repeat", "expected"), ((5, [3, 1, 1]), (3, [1, 1, 1]), (2, [2, 0, 0])))
def test_the_last_two_rounds_of_a_burst_come_later_and_none_is_added(node, repeat, expected):
    """They are due after 20 and 200 ms."""
    node.start(config.pair(config.PROTOCOLS[0], 1, config.OWNER, "garp_master_delay 0", f"garp_master_repeat {repeat}"))
    node.lab.wait_adverts(3)
    stamps = [one.stamp for one in node.lab.capture.announcements(ADDRESS)]
    periods = ((0, 0.015), (0.015, 0.15), (0.15, 9))
    assert [sum(begin <= stamp - stamps[0] < end for stamp in stamps) for begin, end in periods] == expected


def test_the_only_garp_from_a_vmac_comes_when_the_previous_master_has_yielded(node):
    node.start(config.pair(config.PROTOCOLS[0], 1, config.OWNER, "use_vmac", "garp_master_delay 0", "garp_master_repeat 1"))
    node.lab.wait_adverts(2)
    (garp,) = node.lab.capture.announcements(ADDRESS)
    assert garp.stamp - node.lab.capture.adverts()[0].stamp > 0.019


def test_a_vip_that_a_reload_adds_gets_the_second_burst(node):
    start(node, "garp_master_delay 1")
    node.lab.watch.until(lambda: len(node.lab.capture.announcements(ADDRESS)) == 10, 5, "both bursts of the takeover")
    node.reload(config.pair(config.V3, 1, 100, "garp_master_delay 1").replace(f"{ADDRESS}/24", f"{ADDRESS}/24\n10.9.0.101/24"))
    node.lab.watch.until(lambda: len(node.lab.capture.announcements("10.9.0.101")) == 10, 5, "both bursts of the reload")
    (first, first_count), (second, _) = bursts(node, "10.9.0.101", apart=0.5)
    assert first_count == 5 and second - first > 0.5
