# Part of contrib/release: the cross compiler for arm64 from conda-forge, and its libraries from Debian.
# shellcheck shell=sh disable=SC2034,SC2154

# The static libraries of Debian 12 call nothing that glibc 2.17 lacks; those of later releases may.
SUITE=bookworm
# Of the last three packages only the headers are used.
DEBIAN_PACKAGES="libssl-dev libssl3 libpcre2-dev libpcre2-8-0 libmnl-dev libmnl0 linux-libc-dev libsystemd-dev libsnmp-dev"

# Prints the host's mirrors of Debian as a sources.list for SUITE.
debian_sources() {
  apt-get indextargets --format '$(REPO_URI) $(CODENAME)' 'Origin: Debian' 2>/dev/null | sort -u |
    sed -nE "s/^(\S+) [a-z]+(-security)?\$/deb \1 $SUITE\2 main/p"
}

# apt uses private package lists, so that the host's lists are unchanged.
fetch_debian() {
  rm -rf "$debian"
  mkdir -p "$debian/lists/partial" "$debian/empty"
  debian_sources >"$debian/sources.list"
  set -- env -C "$debian" apt-get -q -o Dir::Etc::SourceList="$debian/sources.list" -o Dir::Etc::SourceParts="$debian/empty" \
    -o Dir::State::Lists="$debian/lists" -o Dir::State::status=/dev/null -o Dir::Cache="$debian" -o Acquire::Languages=none \
    -o APT::Architecture=arm64 -o APT::Architectures::=arm64
  # shellcheck disable=SC2086
  step "fetching Debian's package lists" "$@" update --error-on=any &&
    step "fetching Debian's libraries" "$@" download $DEBIAN_PACKAGES &&
    echo "$SUITE $DEBIAN_PACKAGES" >"$debian/fetched"
}

# Fails if arm64 is left out.
fetch_for_aarch64() {
  debian=$work/debian-libraries
  if [ "$(cat "$debian/fetched" 2>/dev/null)" != "$SUITE $DEBIAN_PACKAGES" ]; then
    if [ -z "$(debian_sources)" ]; then
      leave_out arm64 "its libraries come from Debian, and this host has no package lists of Debian (apt-get update)"
      return 1
    fi
    fetch_debian || { leave_out arm64 "its libraries cannot be fetched from Debian's mirror"; return 1; }
  fi
  fetch_conda "the compiler for arm64" "$work/toolchain-aarch64" gxx_impl_linux-aarch64=15 sysroot_linux-aarch64=2.17 ||
    { leave_out arm64 "its compiler cannot be fetched from conda-forge"; return 1; }
}

debian_version() { dpkg-deb --field "$debian/$1"_*.deb Version; }

use_libraries_for_aarch64() {
  for package in "$debian"/*.deb; do dpkg-deb --extract "$package" "$libraries"; done
  archives=$libraries/usr/lib/aarch64-linux-gnu
  use_openssl "$archives" "$(debian_version libssl-dev)" "$libraries/usr/share/doc/libssl3/copyright"
  # Debian's file only refers to the text of the licence.
  cat "$conda"/licences/libopenssl-static/* >>"$libraries/licences/openssl.txt"
  use_pcre2 "$archives" "$(debian_version libpcre2-dev)" "$libraries/usr/share/doc/libpcre2-8-0/copyright"
  use_libmnl "$archives" "$(debian_version libmnl0)"
  describe libsystemd "$(debian_version libsystemd-dev)" "" ""
  describe netsnmp-agent "$(debian_version libsnmp-dev)" "" ""
}
