#!/bin/sh -e
# preflight.sh HOST,HOST: asks all nodes from the operator's desk before any work begins.
keepalivedctl -H "$1" health
