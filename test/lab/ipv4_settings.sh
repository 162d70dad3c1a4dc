#!/bin/sh
# ipv4_settings.sh [COMMAND...]: gives a new network namespace the kernel's default IPv4 settings, and runs the command.
# The namespace has inherited those of the host, where a distribution or a container engine has changed some.
if grep -qs LOCAL /proc/net/fib_trie; then
  echo "ipv4_settings.sh: this network namespace has addresses, so it may be the host's" >&2
  exit 1
fi

# The directories are all, default, and those of the links that exist already. An old kernel lacks some settings.
# A change of forwarding also changes accept_redirects, so it comes first.
# shellcheck disable=SC2016
write='for setting in forwarding=0 rp_filter=0 promote_secondaries=0 accept_local=0 route_localnet=0 src_valid_mark=0 \
    arp_accept=0 arp_announce=0 arp_filter=0 arp_ignore=0 arp_notify=0 proxy_arp=0 drop_gratuitous_arp=0 \
    force_igmp_version=0 ignore_routes_with_linkdown=0 log_martians=0 \
    accept_redirects=1 secure_redirects=1 send_redirects=1; do
  for file in /proc/sys/net/ipv4/conf/*/"${setting%=*}"; do
    [ ! -e "$file" ] || echo "${setting#*=}" >"$file"
  done
done'

if [ -w /proc/sys/net/ipv4/conf/all/rp_filter ]; then
  sh -ec "$write"
else
  # A container has a read-only /proc/sys. A new mount of /proc is writable.
  unshare --pid --fork --mount-proc sh -ec "$write"
fi || echo "ipv4_settings.sh: this network namespace keeps the host's IPv4 settings" >&2
exec "$@"
