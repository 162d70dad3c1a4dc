"""A stand-in for an old keepalived: an idle process with that name, its version text and a pid file."""

import subprocess

from lab import config

PROGRAM = "/run/old/keepalived"
# The stand-in creates this file if it is asked for its version.
WAS_RUN = "/run/old-keepalived-was-run"
SOURCE = """
#include <stdio.h>
#include <string.h>
#include <unistd.h>
int main(int count, char **words) {
  if (count > 1 && strcmp(words[1], "-f") != 0)
    return !fopen(WAS_RUN, "w") || puts("Keepalived version: Keepalived v" RELEASE " (unknown)") < 0;
  const pid_t child = fork();
  if (child == 0) return pause();
  FILE *file = fopen("/run/keepalived.pid", "w");
  return !file || fprintf(file, "%d\\n", child) < 0;
}
"""
# The names and addresses of the sample that keepalived installs.
SAMPLE = config.block("global_defs", "router_id LVS_DEVEL") + "\n" + config.block(
    "vrrp_instance VI_1", "interface eth0", "virtual_router_id 51", "priority 100",
    config.block("virtual_ipaddress", "192.168.200.16", "192.168.200.17", "192.168.200.18"))


def start(node, release, *options, program=PROGRAM):
    path = node.namespace.path(program)
    path.parent.mkdir(parents=True, exist_ok=True)
    subprocess.run(["cc", "-x", "c", f'-DRELEASE="{release}"', f'-DWAS_RUN="{WAS_RUN}"', "-o", path, "-"], input=SOURCE, text=True,
                   check=True)
    node.namespace.launch(program, *options)
