#!/bin/sh -e
# ci.sh FILE...: validates the files of a repository.
keepalivedctl check "$@"
keepalived --check=sarif-merged "$@" >/tmp/keepalived.sarif
