#!/bin/sh
# The first process of a node: machine.sh NAME [FOLDER | INSIDE=OUTER]...
# Makes private, writable layers over the folders, binds outer files to their places,
# gives private /run, /tmp and /dev and a loopback; then it reaps orphans until its
# standard input is closed. With it the kernel ends all processes of the node.
hostname "$1"; shift
mount -t tmpfs tmpfs /run && mkdir /run/lock /run/lab || exit 1
layer() {
  mkdir -p "/run/lab/upper$1" "/run/lab/work$1" &&
  mount -t overlay -o "lowerdir=$1,upperdir=/run/lab/upper$1,workdir=/run/lab/work$1" overlay "$1"
}
place() {
  mkdir -p "${1%/*}" && { [ -e "$1" ] || : > "$1"; } && mount --bind "$2" "$1"
}
# A node must neither read nor delete the host's stored maintenance.
state=/var/lib/keepalived
hide_state() {
  mount -t tmpfs -o mode=755 tmpfs $state || exit 1
}
[ ! -d $state ] || hide_state
# A layer hides the mounts below it, and the clone may be one. So the outer files there get a second name first.
for folder in "$@"; do
  for order in "$@"; do
    case $order in *="$folder"/*) [ ! -f "${order#*=}" ] || place "/run/outer${order#*=}" "${order#*=}" || exit 1 ;; esac
  done
done
for order in "$@"; do
  outer=${order#*=}
  [ ! -f "/run/outer$outer" ] || outer=/run/outer$outer
  case $order in
    *=*) place "${order%%=*}" "$outer" ;;
    *) layer "$order" ;;
  esac || exit 1
done
# A layer over /var/lib shows the host's files again.
[ -z "$(ls -A $state 2>/dev/null)" ] || hide_state
# A device is bound only in a user namespace, which allows no mknod. A change of its mode would reach the host's.
mkdir /run/dev && mount -t tmpfs -o mode=755 tmpfs /run/dev || exit 1
device() {
  mknod -m 666 "/run/dev/$1" c "$2" "$3" 2>/dev/null || place "/run/dev/$1" "/dev/$1" || exit 1
}
device null 1 3; device zero 1 5; device full 1 7; device random 1 8; device urandom 1 9; device tty 5 0
mount --no-mtab --move /run/dev /dev && rmdir /run/dev && mount -t tmpfs tmpfs /tmp || exit 1
chmod 1777 /tmp
mkdir /dev/shm
ln -s /proc/self/fd /dev/fd
# This is systemd's value, for /dev/log. Some kernels hide the setting in a user namespace.
[ ! -e /proc/sys/net/unix/max_dgram_qlen ] || echo 512 > /proc/sys/net/unix/max_dgram_qlen
ip link set lo up
for kind in all default; do
  echo 0 > /proc/sys/net/ipv6/conf/$kind/accept_dad
  echo 0 > /proc/sys/net/ipv6/conf/$kind/accept_ra
done
exec 3<&0
echo ready
cat <&3 >/dev/null 2>&1 &
wait $!
