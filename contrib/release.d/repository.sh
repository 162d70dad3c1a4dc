# Part of contrib/release: makes OUTPUT a repository for apt and dnf, and signs it if there is a key.
# shellcheck shell=sh disable=SC2034,SC2154

# sign ARGUMENT...: runs gpg with the key. Its output is not captured, so that it can ask for a passphrase.
sign() { gpg --yes --quiet --armor --digest-algo SHA256 --local-user "$key" "$@"; }

# Fails before the build if the release could not be signed as it should be.
check_key() {
  if [ -z "$key" ]; then
    [ ! -e "$output/SHA256SUMS.asc" ] ||
      fail "$output is a signed repository, and its clients would refuse an unsigned index; give --key, or another directory" 2
    return
  fi
  command -v gpg >/dev/null || unavailable "--key needs gpg"
  ! has_format rpm || command -v rpmsign >/dev/null || unavailable "--key needs rpmsign; install rpm or rpm-sign"
  # A name may match several keys. The fingerprint makes gpg, rpmsign and the exported key agree.
  matches=$(gpg --batch --with-colons --list-secret-keys -- "$key" 2>/dev/null |
    awk -F : '$1 == "fpr" && previous == "sec" { print $10 } { previous = $1 }')
  [ -n "$matches" ] || fail "gpg has no secret key $key; gpg --list-secret-keys shows those that it has" 2
  [ "$(echo "$matches" | wc -l)" = 1 ] || fail "gpg has several secret keys for $key; give the fingerprint of one" 2
  key=$matches
  sign --detach-sign --output "$work/signature-test" /dev/null || fail "gpg cannot sign with the key $key" 2
}

# The rpm of RHEL 7 checks a package's contents only by the older kind of signature. rpm 4.16 and later omit that kind
# unless they are asked for it.
sign_rpms() {
  older_kind=$(rpmsign --help | grep -o -e --rpmv3 || true)
  for package in "$packed"/*.rpm; do
    [ -e "$package" ] || continue
    rpmsign --addsign ${older_kind:+"$older_kind"} --define "_gpg_name $key" --define "__gpg $(command -v gpg)" \
      --define "_gpg_digest_algo sha256" --define "_dbpath $work/rpm-database" "$package" >/dev/null || fail "rpmsign cannot sign $package"
  done
}

index_for_apt() {
  (cd "$output" && for package in sempervivum_*.deb; do apt-ftparchive packages "$package" || exit; done) >"$indexes/Packages"
  gzip -n -c "$indexes/Packages" >"$indexes/Packages.gz"
  apt-ftparchive -o APT::FTPArchive::Release::Origin=Sempervivum -o APT::FTPArchive::Release::Label=Sempervivum \
    release "$indexes" >"$work/Release"
  mv "$work/Release" "$indexes"
  [ -z "$key" ] || sign --clearsign --output "$indexes/InRelease" "$indexes/Release"
}

# The yum of RHEL 7 cannot read zstd, the default of newer versions.
index_for_dnf() {
  (cd "$output" && printf '%s\n' sempervivum-*.rpm) >"$work/rpms"
  step "making the index for dnf" createrepo_c --general-compress-type gz --pkglist "$work/rpms" --outputdir "$indexes" "$output"
  [ -z "$key" ] || sign --detach-sign --output "$indexes/repodata/repomd.xml.asc" "$indexes/repodata/repomd.xml"
}

# index CLIENT PROGRAM PACKAGE...: writes an index if OUTPUT has a package for it.
index() {
  [ -e "$3" ] || return 0
  if command -v "$2" >/dev/null; then "index_for_$1"; else leave_out "The index for $1" "this host lacks $2"; fi
}

# The indexes are made in WORK, and replace those of OUTPUT only when all are complete and signed. They list the earlier
# versions in OUTPUT too, so that a site can give a second node the version of the first, or go back.
publish() {
  indexes=$work/indexes
  rm -rf "$indexes"
  mkdir "$indexes"
  [ -z "$key" ] || ! has_format rpm || sign_rpms
  (cd "$packed" && sha256sum sempervivum*) >"$indexes/SHA256SUMS"
  cp "$packed"/* "$output"
  index apt apt-ftparchive "$output"/sempervivum_*.deb
  index dnf createrepo_c "$output"/sempervivum-*.rpm
  if [ -n "$key" ]; then
    sign --detach-sign --output "$indexes/SHA256SUMS.asc" "$indexes/SHA256SUMS"
    gpg --armor --export-options export-minimal --export "$key" >"$indexes/signing-key.asc"
  fi
  cp -R "$indexes"/* "$output"
}

report_signature() {
  if [ -n "$key" ]; then
    echo "The RPMs, the indexes and SHA256SUMS are signed with the key $key, which is in signing-key.asc."
  else
    echo "Nothing is signed, because no --key was given."
  fi
}
