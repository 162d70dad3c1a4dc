#!/bin/sh -e
# audit.sh HOST,HOST: compares the files that are on the nodes.
keepalivedctl -H "$1" check
