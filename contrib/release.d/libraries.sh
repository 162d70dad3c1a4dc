# Part of contrib/release: WORK/MACHINE/libraries, which has all headers and libraries that a build may use.
# The host's /usr/include is not searched, because it has the headers of a newer glibc.
# shellcheck shell=sh disable=SC2034,SC2154

# describe NAME VERSION CFLAGS LIBS: writes the pkg-config file of a library.
describe() {
  printf 'Name: %s\nDescription: %s\nVersion: %s\nCflags: %s\nLibs: %s\n' "$1" "$1" "${2%%-*}" "$3" "$4" \
    >"$libraries/pkgconfig/$1.pc"
}

# use_headers PATH...: makes these files and directories available to the compiler.
use_headers() { ln -s "$@" "$libraries/usr/include"; }

# use_openssl DIRECTORY VERSION LICENCE-FILE: OpenSSL is linked statically.
use_openssl() {
  describe libcrypto "$2" "" "$1/libcrypto.a"
  describe openssl "$2" "" "$1/libssl.a $1/libcrypto.a"
  bundle openssl "$2" Apache-2.0 "The OpenSSL Project Authors" "$3"
}

# use_pcre2 DIRECTORY VERSION LICENCE-FILE: PCRE2 is linked statically.
use_pcre2() {
  describe libpcre2-8 "$2" "" "$1/libpcre2-8.a"
  bundle pcre2 "$2" BSD-3-Clause "University of Cambridge, Zoltan Herczeg" "$3"
}

# use_libmnl DIRECTORY VERSION: libmnl is shared, because every system has it for iproute2.
use_libmnl() {
  cp -p "$1/libmnl.so.0" "$libraries"
  # Meson would add an RPATH for a library that it recognises as such.
  describe libmnl "$2" "" "-Wl,$libraries/libmnl.so.0"
}

use_boost() {
  use_headers "$conda/include/boost"
  # Meson accepts a Boost only if it has some library, though none is linked.
  "$(tool ar)" rcs "$libraries/boost/libboost_none.a"
  bundle boost "$(conda_version "$conda" libboost-headers)" BSL-1.0 "The authors of Boost" "$conda"/licences/libboost-headers/*
}

# The files keep their times, so that preparing them again causes no compilation.
prepare_libraries() {
  rm -rf "$libraries"
  mkdir -p "$libraries/pkgconfig" "$libraries/boost" "$libraries/licences" "$libraries/usr/include"
  "use_libraries_for_$machine"
  use_boost
  bundle gcc "$(conda_version "$work/toolchain-$machine" "gxx_impl_linux-${machine#x86_}")" \
    "GPL-3.0-or-later WITH GCC-exception-3.1" "Free Software Foundation, Inc." \
    "$work/toolchain-$machine/share/licenses/gcc/RUNTIME.LIBRARY.EXCEPTION"
}
