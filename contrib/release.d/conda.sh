# Part of contrib/release: the environments of conda-forge's packages.
# shellcheck shell=sh disable=SC2034,SC2154

# fetch_conda TITLE DIRECTORY ARGUMENT...: creates an environment, unless it was created with the same arguments.
fetch_conda() {
  title=$1 prefix=$2
  shift 2
  [ "$(cat "$prefix/fetched" 2>/dev/null)" != "$*" ] || return 0
  step "fetching $title" "$root/contrib/tools/conda-environment" "$prefix" "$@"
}

# conda_version DIRECTORY PACKAGE
conda_version() { basename "$1/conda-meta/$2"-[0-9]*.json | sed "s/^$2-//; s/-.*//"; }

# tool NAME: prints the path of the compiler, or of one of its tools, for the current machine.
tool() { echo "$work/toolchain-$machine/bin/$machine-conda-linux-gnu-$1"; }
