# Part of contrib/release: the toolchain and the libraries for x86-64, from conda-forge and from the host.
# shellcheck shell=sh disable=SC2034,SC2154

# The build for arm64 uses the build tools and Boost too.
fetch_for_x86_64() {
  tools=$work/toolchain-x86_64 conda=$work/conda-libraries
  fetch_conda "the compiler" "$tools" gxx_impl_linux-64=16 sysroot_linux-64=2.17 meson ninja pkgconf ||
    unavailable "the toolchain cannot be fetched from conda-forge"
  # micromamba writes the prefix into libcrypto.a, which reads PREFIX/ssl/openssl.cnf and loads providers from below
  # PREFIX. A daemon that runs as root must not look for those in WORK, so the prefix is one that only root can write to.
  # The kernel's headers are not with the compiler, because its sysroot requires those of Linux 3.10.
  fetch_conda "the libraries" "$conda" --relocate-prefix /usr/lib libopenssl-static=3 pcre2-static=10 \
    libboost-headers=1.91 kernel-headers_linux-64=6.12 ||
    unavailable "the libraries cannot be fetched from conda-forge"
}

host_pkgconf() {
  PKG_CONFIG_LIBDIR=/usr/lib/x86_64-linux-gnu/pkgconfig:/usr/lib64/pkgconfig:/usr/lib/pkgconfig:/usr/share/pkgconfig \
    "$tools/bin/pkgconf" "$@"
}

# use_host_headers NAME LEAST-VERSION DIRECTORY: for a library that the daemon loads at run time. Fails if it is missing.
use_host_headers() {
  host_pkgconf --atleast-version="$2" "$1" || return
  use_headers "$(host_pkgconf --variable=includedir "$1")/$3"
  describe "$1" "$(host_pkgconf --modversion "$1")" "" ""
}

use_libraries_for_x86_64() {
  use_headers "$conda/x86_64-conda-linux-gnu/sysroot/usr/include"/* "$conda/include/openssl" "$conda/include/pcre2.h"
  use_openssl "$conda/lib" "$(conda_version "$conda" libopenssl-static)" "$conda"/licences/libopenssl-static/*
  use_pcre2 "$conda/lib" "$(conda_version "$conda" pcre2-static)" "$conda"/share/doc/pcre2/LICENCE*

  host_pkgconf --exists libmnl || unavailable "libmnl.pc is missing; install libmnl-dev or libmnl-devel"
  use_headers "$(host_pkgconf --variable=includedir libmnl)/libmnl"
  use_libmnl "$(host_pkgconf --variable=libdir libmnl)" "$(host_pkgconf --modversion libmnl)"

  use_host_headers libsystemd 237 systemd ||
    leave_out D-Bus "the headers of libsystemd 237 or later are missing (libsystemd-dev or systemd-devel)"
  use_host_headers netsnmp-agent 5.9 net-snmp ||
    leave_out SNMP "the headers of net-snmp 5.9 or later are missing (libsnmp-dev or net-snmp-devel)"
}
