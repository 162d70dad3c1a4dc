"""Files around reading the configuration: the saved copy, reload_file and reload_time_file."""

from lab import config
from lab.daemon import BINARY, CONFIG

FILES = ("config_save_dir /tmp/saved", "reload_file /tmp/reloading")


def conf(priority):
    instance = config.instance("priority $P", config.block("virtual_ipaddress", "~SEQ(X, 1, 3) 10.9.0.10${X}/24"))
    return f"$P={priority}\n" + config.whole(instance, globals_=FILES)


def saved(node):
    return node.run("sh", "-c", "ls -t /tmp/saved/*").split()


def dumped_config(node, path):
    return node.run(BINARY, "--dump-config", "-f", path)


def test_a_reload_saves_a_copy_of_the_configuration_and_removes_the_reload_file(node):
    node.run("touch", "/tmp/reloading")
    node.start(conf(100))
    node.daemon.wait_logged("Startup complete")
    first, = saved(node)
    assert dumped_config(node, first) == dumped_config(node, CONFIG) and "priority 100" in node.run("cat", first)
    assert node.run("stat", "-c", "%a", "/tmp/saved", first).split() == ["700", "600"]
    assert "reloading" not in node.run("ls", "/tmp")
    node.run("touch", "/tmp/reloading")
    node.reload(conf(90))
    node.daemon.wait_logged("Reload complete")
    assert "reloading" not in node.run("ls", "/tmp")
    second, = set(saved(node)) - {first}
    assert first.endswith(".0") and second == first[:-1] + "1"
    assert dumped_config(node, second) == dumped_config(node, CONFIG) and "priority 90" in node.run("cat", second)


def write_in_place(node, path, text):
    """In place, as `echo TIME > FILE` does."""
    node.run("sh", "-c", f"printf %s '{text}' > {path}")


def time_in(node, seconds):
    return node.run("date", "-d", f"+{seconds} seconds", "+%Y-%m-%d %H:%M:%S").strip()


def test_a_reload_happens_at_the_time_in_reload_time_file(node):
    files = ("reload_time_file /tmp/when",)
    text = config.whole(config.instance(config.block("virtual_ipaddress", "10.9.0.100/24")), globals_=files)
    node.start(text)
    node.daemon.wait_logged("Startup complete")
    write_in_place(node, "/tmp/when", "nonsense")
    node.daemon.wait_logged("Invalid reload time 'nonsense' specified - ignoring")
    write_in_place(node, "/tmp/when", "1999-01-01 00:00:00")
    node.daemon.wait_logged("Reload date/time is in the past - ignoring")
    write_in_place(node, "/tmp/when", (tomorrow := time_in(node, 86400)))
    node.daemon.wait_logged(f"Scheduling reload for {tomorrow}")
    write_in_place(node, "/tmp/when", (moment := time_in(node, 2)))
    node.daemon.wait_logged(f"Reload time updated from {tomorrow} to {moment}")
    node.daemon.wait_logged("Reload complete")
    assert "when" not in node.run("ls", "/tmp")
    write_in_place(node, "/tmp/when", (later := time_in(node, 3600)))
    node.daemon.wait_logged(f"Scheduling reload for {later}")
    node.run("rm", "/tmp/when")
    node.daemon.wait_logged(f"Cancelling reload scheduled for {later}")


def test_with_reload_repeat_a_time_of_day_repeats_daily(node):
    files = ("reload_time_file /tmp/when", "reload_repeat")
    text = config.whole(config.instance(config.block("virtual_ipaddress", "10.9.0.100/24")), globals_=files)
    at = time_in(node, 3).split()[1]
    node.namespace.write("/tmp/when", at)
    node.start(text)
    node.daemon.wait_logged(rf"Scheduling reload for \S+ {at}")
    node.daemon.wait_logged("Reload complete")
    node.daemon.wait_logged(f"Scheduling reload for {time_in(node, 86400).split()[0]} {at}")
    assert "when" in node.run("ls", "/tmp")
