# Part of contrib/release: packs WORK/MACHINE/tree as a tarball, a .deb and an .rpm.
# shellcheck shell=sh disable=SC2034,SC2154

# choose_format FORMAT PROGRAM...: adds the format if the host has all these programs.
choose_format() {
  format=$1 missing=""
  shift
  for needed in "$@"; do
    command -v "$needed" >/dev/null || missing="$missing${missing:+, }$needed"
  done
  if [ -z "$missing" ]; then
    formats="$formats $format"
  else
    leave_out "The .$format" "this host lacks $missing"
  fi
}

choose_formats() {
  formats=""
  choose_format deb dpkg-buildpackage dh
  choose_format rpm rpmbuild checkmodule semodule_package
}

has_format() {
  case "$formats " in *" $1 "*) ;; *) return 1 ;; esac
}

# The tar of RHEL 7 cannot sort, so it is given a sorted list.
pack_tarball() {
  name=sempervivum-$("$root/contrib/tools/version")
  (cd "$tree" && find etc usr) | LC_ALL=C sort |
    tar -C "$tree" --format=gnu --owner=0 --group=0 --numeric-owner --transform "flags=r;s,^,$name/," \
      -cf "$packed/$name-linux-$machine.tar" --no-recursion -T -
  gzip -n "$packed/$name-linux-$machine.tar"
}

pack_deb() {
  architecture=amd64
  [ "$machine" = x86_64 ] || architecture=arm64
  step "making the .deb for $machine" "$root/contrib/debian/build" --tree "$tree" "$architecture" "$packed"
}

pack_rpm() { step "making the .rpm for $machine" "$root/contrib/rpm/build" --tree "$tree" "$machine" "$packed"; }

# If a package cannot be made, the other files are still delivered, and the exit status reports the failure.
pack() {
  find "$tree" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
  pack_tarball
  for format in $formats; do
    "pack_$format" || { leave_out "The .$format for $machine" "its tools have failed, with the output above"; status=1; }
  done
}
