#!/bin/sh -e
# ci-strict.sh FILE: the validation of a site that allows no warnings.
keepalived --check=strict -f "$1"
keepalived -t -f "$1"
