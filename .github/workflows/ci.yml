# Each job only calls the project's own commands; contrib/docs/releasing.md describes them.
name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  demo:
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:12", "debian:13"]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: ${{ matrix.image }}
      # The tests make namespaces, and need a process 1 that reaps orphans.
      options: --privileged --init
    steps:
      - &install-git
        name: Install git
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends git ca-certificates
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
      - &install-micromamba
        uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: contrib/demo
      - run: test/run

  switch:
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:12", "debian:13"]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: ${{ matrix.image }}
      options: --cap-add=NET_ADMIN --init
    steps:
      - *install-git
      - uses: actions/checkout@v5
      - *install-micromamba
      - name: Prepare the host of a site
        run: |
          echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/90assume-yes
          apt-get install curl
          install -D -m 644 contrib/samples/web-server.conf /etc/keepalived/keepalived.conf
      - run: contrib/debian/build
      - run: dpkg-deb -x sempervivum_*.deb build-deb
      - run: build-deb/usr/bin/keepalivedctl check
      - run: apt install ./sempervivum_*.deb
      - run: service keepalived restart

  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - *install-git
      - uses: actions/checkout@v5
        with:
          # clang-tidy examines what the last commit has changed.
          fetch-depth: 0
      - *install-micromamba
      - run: .ci/run
      - run: test/release/syntax

  release:
    if: github.ref_type == 'tag'
    needs: [demo, switch, tests]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container: debian:12
    steps:
      - *install-git
      - uses: actions/checkout@v5
      - name: Compare the tag with the version
        run: test "$GITHUB_REF_NAME" = "v$(contrib/tools/version)"
      - run: contrib/prepare release
      - *install-micromamba
      - name: Make the release, and sign it if there is a key
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
        run: |
          if [ -n "$SIGNING_KEY" ]; then
            printenv SIGNING_KEY | gpg --batch --import
            set -- --key "$(gpg --with-colons --list-secret-keys | grep -m 1 ^fpr | cut -d : -f 10)"
          fi
          unset SIGNING_KEY
          SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) contrib/release "$@"
      - uses: actions/upload-artifact@v6
        with:
          name: repository
          path: build-release/output

  image:
    if: github.ref_type == 'tag'
    needs: [demo, switch, tests]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - *install-micromamba
      - name: Build the image
        run: |
          podman build --build-arg SEMPERVIVUM_COMMIT="$(contrib/tools/commit)" \
              --volume "$(command -v micromamba):/usr/local/bin/micromamba:ro" \
              -f contrib/container/Containerfile -t localhost/sempervivum .
      - run: podman save -o sempervivum.tar localhost/sempervivum
      - uses: actions/upload-artifact@v6
        with:
          name: image
          path: sempervivum.tar
