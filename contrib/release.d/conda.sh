# Part of contrib/release: the environments of conda-forge's packages.
# shellcheck shell=sh disable=SC2034,SC2154

# fetch_conda TITLE DIRECTORY ARGUMENT...: creates an environment, unless it was created with the same arguments.
fetch_conda() {
  title=$1 prefix=$2
  shift 2
  [ "$(cat "$prefix/fetched" 2>/dev/null)" != "$*" ] || return 0
  rm -rf "$prefix"
  step "fetching $title" micromamba create -y -p "$prefix" --override-channels -c conda-forge "$@" || return
  # conda-forge's compilers would give every program an RPATH into their own directory.
  for specs in "$prefix"/lib/gcc/*/*/specs; do
    [ ! -e "$specs" ] || sed -i 's/%{!static:-rpath [^}]*}//' "$specs"
  done
  # The licences stay in micromamba's cache, which may be cleaned before the next run.
  mkdir "$prefix/licences"
  for record in "$prefix"/conda-meta/*.json; do
    cached=$(sed -n 's/.*"extracted_package_dir": "\(.*\)".*/\1/p' "$record")
    [ ! -d "$cached/info/licenses" ] || cp -r "$cached/info/licenses" "$prefix/licences/$(basename "${record%-*-*}")"
  done
  echo "$*" >"$prefix/fetched"
}

# conda_version DIRECTORY PACKAGE
conda_version() { basename "$1/conda-meta/$2"-[0-9]*.json | sed "s/^$2-//; s/-.*//"; }

# tool NAME: prints the path of the compiler, or of one of its tools, for the current machine.
tool() { echo "$work/toolchain-$machine/bin/$machine-conda-linux-gnu-$1"; }
