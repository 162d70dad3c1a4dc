# Part of contrib/release: the licences of the programs and of the libraries that they contain.
# shellcheck shell=sh disable=SC2034,SC2154

# bundle NAME VERSION SPDX-EXPRESSION HOLDER FILE...: records a library that is linked into the programs.
# contrib/debian/build and contrib/rpm/sempervivum.spec read the table.
bundle() {
  printf '%s\t%s\t%s\t%s\n' "$1" "$2" "$3" "$4" >>"$libraries/licences/bundled.tsv"
  text=$libraries/licences/$1.txt
  shift 4
  cat "$@" >"$text"
}

write_licences() {
  cp -r "$libraries/licences" "$1"
  cat "$root/LICENSE" >"$1/sempervivum.txt"
  cat "$tools/licences/binutils_impl_linux-64/COPYING3" >"$1/GPL-3"
  cat >"$1/README" <<END
Sempervivum is licensed under the GNU GPL, version 2 or later (sempervivum.txt). These programs contain OpenSSL, whose
licence is not compatible with version 2, so they are distributed under version 3 or later (GPL-3).

bundled.tsv lists the libraries that the programs contain, with their version, licence and copyright holder.
The licence of each is in NAME.txt. Of gcc, the programs contain libstdc++ and libgcc.
END
}
