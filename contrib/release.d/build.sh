# Part of contrib/release: configures a build, installs it into WORK/MACHINE/tree, and checks the programs.
# shellcheck shell=sh disable=SC2034,SC2154

PROGRAMS="sbin/keepalived bin/keepalivedctl"

# build_step NAME COMMAND...: a step with conda-forge's Meson, Ninja and Python, and without the user's compiler flags.
build_step() {
  title=$1
  shift
  step "$title" env -u PKG_CONFIG_PATH -u CPPFLAGS -u CXXFLAGS -u LDFLAGS PATH="$tools/bin:$PATH" "$@"
}

# The kernel's headers in the libraries hide those of the sysroot, which lack many names that the sources use.
# CMake is switched off, or Meson would find the host's own libraries through it.
# The host's libmnl may need a newer glibc than the sysroot has, so the linker does not resolve its symbols.
machine_file() {
  sources=$(realpath --relative-to="$build" "$root")
  cat <<END
[binaries]
cpp = '$(tool g++)'
ar = '$(tool ar)'
strip = '$(tool strip)'
pkg-config = '$tools/bin/pkgconf'
cmake = 'false'

[built-in options]
prefix = '/usr'
optimization = '$optimization'
b_asneeded = false
cpp_args = ['-isystem', '$libraries/usr/include', '-isystem', '$libraries/usr/include/$machine-linux-gnu',
  '-ffile-prefix-map=$root=.', '-ffile-prefix-map=$work=.', '-ffile-prefix-map=$sources=.',
  '-ffile-prefix-map=$build/$sources=.']
cpp_link_args = ['-pthread', '-lrt', '-ldl', '-Wl,--build-id,--allow-shlib-undefined']

[project options]
tests = 'disabled'

[properties]
pkg_config_libdir = '$libraries/pkgconfig'
boost_includedir = '$libraries/usr/include'
boost_librarydir = '$libraries/boost'
END
  [ "$machine" = x86_64 ] || cat <<END
needs_exe_wrapper = true

[host_machine]
system = 'linux'
cpu_family = '$machine'
cpu = '$machine'
endian = 'little'
END
}

# Meson reads a machine file only when it sets up a build directory, and Ninja does not notice a library that was
# replaced by a file with an older time. A change of either therefore starts a new build.
build_inputs() {
  machine_file
  cat "$libraries/licences/bundled.tsv"
}

feature() { if [ -e "$libraries/pkgconfig/$1.pc" ]; then echo enabled; else echo disabled; fi; }

configure() {
  file=$work/$machine/machine.ini kind=cross
  [ "$machine" != x86_64 ] || kind=native
  if [ "$(build_inputs)" != "$(cat "$build/inputs" 2>/dev/null)" ]; then
    rm -rf "$build"
    machine_file >"$file"
  fi
  build_step "configuring for $machine" meson setup --reconfigure "$build" "$root" "--$kind-file" "$file" \
    -Ddbus="$(feature libsystemd)" -Dsnmp="$(feature netsnmp-agent)"
  build_inputs >"$build/inputs"
}

# A released program must need no symbol newer than glibc 2.17 and libmnl 1.0.3, no other library, and no RPATH.
# It must contain no path of this build: on another host, any user might be able to create files there.
check_program() {
  dynamic=$("$(tool readelf)" --dynamic --version-info "$1")
  wrong=$(echo "$dynamic" | grep -E 'NEEDED|RPATH|RUNPATH|Name: ' |
    grep -vE '\[(lib(c|m|dl|rt|pthread|mnl)|ld-linux-[a-z0-9-]+)\.so\.[0-9]\]|Name: (GLIBC_2\.([0-9]|1[0-7])|LIBMNL_1\.[01])[. ]' || true)
  [ -z "$wrong" ] || fail "$1 needs what RHEL 7 lacks: $wrong"
  wrong=$("$(tool strings)" -a "$1" | sed 's/^/ /; s/["=(]/ /g' | grep -F -m 3 -e " $work/" -e " $root/" || true)
  [ -z "$wrong" ] || fail "$1 contains a path of this build: $wrong"
}

# A cross build has no manual pages and completions, so it is installed over the files of x86-64.
stage() {
  rm -rf "$tree"
  [ "$machine" = x86_64 ] || cp -a "$work/x86_64/tree" "$tree"
  rm -rf "${tree:?}/usr/sbin" "${tree:?}/usr/bin" "${tree:?}/usr/share/doc"
  build_step "installing for $machine" meson install -C "$build" --no-rebuild --destdir "$tree"
  for program in $PROGRAMS; do
    "$(tool strip)" "$tree/usr/$program"
    check_program "$tree/usr/$program"
  done
  write_licences "$tree/usr/share/doc/sempervivum/licences"
}
