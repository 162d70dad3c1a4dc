#!/bin/sh -e
# drain.sh SERVICE SERVER: takes a real server out for an update, and back.
keepalivedctl server drain "$1" "$2" --wait=5
keepalivedctl servers
keepalivedctl server ready "$1" "$2"
