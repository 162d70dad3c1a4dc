"""An instance that tracks a script whose result the test controls."""

from lab import config

HEALTHY = "/run/lab/healthy"
CHECK = f'"/usr/bin/test -e {HEALTHY}"'
ADDRESS = config.V3.virtual_address


def script(*lines, command=CHECK):
    return config.block("vrrp_script chk", f"script {command}", "interval 1", *lines)


def tracking(*lines, track="chk", command=CHECK, priority=100, globals_=()):
    """A configuration whose one instance tracks one script."""
    own = config.pair_instance(config.V3, 1, priority, config.block("track_script", track))
    return config.whole(script(*lines, command=command), own, globals_=globals_)


def set_health(node, good):
    path = node.namespace.path(HEALTHY)
    path.touch() if good else path.unlink(missing_ok=True)


def wait_priority(node, priority, within=8):
    def seen():
        adverts = node.lab.capture.adverts(node=node.name)
        return bool(adverts) and adverts[-1].priority == priority
    node.lab.watch.until(seen, within, f"adverts of priority {priority}")
