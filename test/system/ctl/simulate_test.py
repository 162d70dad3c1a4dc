"""Real nodes behave as `keepalivedctl simulate` forecasts for their files, within its ranges."""

import functools
import json
import pathlib
import re
import subprocess
import tempfile
import time

import pytest

from lab import config
from system.conftest import ROOT
from system.support.cluster_failures import Cluster
from system.support.cluster_setups import SETUPS
from system.support.keepalivedctl import ctl_beside

# Allowance for delays that a forecast omits: scheduling, adding an address, reading the clock.
MARGIN = 0.1


@functools.cache
def forecasts_by_event(daemon, name):
    """Returns the forecast by event. The real nodes have no gateway, and so never wait for their link."""
    setup = SETUPS[name]
    with tempfile.TemporaryDirectory() as directory:
        files = [pathlib.Path(directory) / f"{node}.conf" for node in setup.nodes]
        for number, file in enumerate(files, 1):
            file.write_text(setup.file(number))
        command = ctl_beside(daemon), "simulate", "--json", "--await-link=off", *files
        forecast = json.loads(subprocess.run(command, check=True, capture_output=True).stdout)
    (cluster,) = forecast["clusters"]
    assert cluster["succession"] == list(setup.nodes)
    return {event["event"]: event for event in cluster["events"]}


def can_happen(event, kind):
    """keepalived has no manual failover, and in a namespace does not notice that a process ends."""
    return kind == "ours" or not any(words in event for words in ("by order", "service ends"))


def cases():
    """Yields each event with each daemon and its offset in the advert interval. Repeats in other clusters are `long`."""
    happened = set()
    for name, setup in SETUPS.items():
        for number, event in enumerate(setup.events):
            nameless = re.sub(r"\b[abc]\b", "", event)
            marks = [pytest.mark.long] if nameless in happened else []
            happened.add(nameless)
            for kind in filter(functools.partial(can_happen, event), setup.kinds):
                yield pytest.param(name, event, kind, number * 0.3 % 0.9, marks=marks,
                                   id=f"{name}-{event.replace(' ', '_')}-{kind}")


def adjusted_forecast(kind, name, event, forecast):
    """Adjusts the forecast where keepalived behaves differently (contrib/docs/differences.md)."""
    if kind == "ours":
        return forecast
    if "is stopped" in event:  # Its addresses go at once.
        return {**forecast, "nobody": forecast["after"]}
    if (name, event) == ("nopreempt", "a stands still for 10 s"):  # The former master continues as master.
        return {**forecast, "masters": [[["b"], ["a"]]]}
    if (name, event) == ("watchful", "a stands still for 10 s"):  # A session that was not read in time ends: one more election.
        return {**forecast, "nobody": [2 * limit for limit in forecast["nobody"]]}
    return forecast


def compare(seen, forecast, slack):
    """Compares each column of the forecast with the measurement."""
    assert seen.masters in forecast["masters"]
    for column in ("after", "nobody", "two"):
        took, span = getattr(seen, column), forecast[column]
        if span is None:
            assert took is None, column
        elif column != "nobody" or not forecast["nobody_until_mended"]:
            assert span[0] - MARGIN * slack <= took <= span[1] + seen.leeway + MARGIN * slack, column


@pytest.mark.parametrize("name", SETUPS)
def test_simulate_covers_every_expected_event(binaries, name):
    assert list(forecasts_by_event(binaries["ours"], name)) == list(SETUPS[name].events)


@pytest.mark.parametrize("name, event, kind, part", cases())
def test_real_nodes_behave_as_simulate_predicts(lab, binaries, name, event, kind, part, slack):
    forecasts = forecasts_by_event(binaries["ours"], name)
    forecast = adjusted_forecast(kind, name, event, forecasts[event])
    cluster = Cluster(lab, kind, binaries[kind], ctl_beside(binaries["ours"]), SETUPS[name], slack)
    cluster.begin()
    for seen in cluster.run_and_measure(event, {**forecasts, event: forecast}, part):
        print(name, kind, event, "foreseen", *(forecast[key] for key in ("masters", "after", "nobody", "two")), seen, sep="; ")
        compare(seen, forecast, slack)


@pytest.mark.alone
def test_forty_routers_on_three_nodes_are_simulated_quickly(binaries, slack, tmp_path):
    """All routers differ, so each has its own table."""
    check = config.block("vrrp_script chk", 'script "/usr/bin/true"', "interval 2", "weight -60")
    files = [tmp_path / f"{name}.conf" for name in "abc"]
    for file, highest in zip(files, (250, 200, 150)):
        routers = [config.instance(f"priority {highest - vrid}", f"advert_int {1 + vrid % 3}", config.block("track_script", "chk"),
                                   config.block("virtual_ipaddress", f"10.9.{vrid}.100/24"), name=f"VI_{vrid}", vrid=vrid)
                   for vrid in range(1, 41)]
        file.write_text(config.whole(check, *routers, version=2, globals_=("script_user root", "enable_script_security")))
    for limit, command in ((0.3, (binaries["ours"], "--check")), (3, (ctl_beside(binaries["ours"]), "simulate"))):
        begun = time.monotonic()
        forecast = subprocess.run([*command, *files], check=True, capture_output=True, text=True).stdout
        assert time.monotonic() - begun < limit * slack
    assert forecast.count("NEW MASTER") == 40


def test_the_svg_timeline_in_the_documents_is_up_to_date(binaries, tmp_path):
    """If not: build/daemon/ctl/keepalivedctl simulate --svg=contrib/docs/simulate.svg contrib/docs/simulate/*.conf"""
    documents = ROOT / "contrib/docs"
    subprocess.run([ctl_beside(binaries["ours"]), "simulate", f"--svg={tmp_path / 'drawn.svg'}",
                    *sorted(documents.glob("simulate/*.conf"))], check=True)
    assert (tmp_path / "drawn.svg").read_text() == (documents / "simulate.svg").read_text()
