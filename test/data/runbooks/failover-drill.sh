#!/bin/sh -e
# Ends a patch night on the master, and shows that the peer can take over.
keepalivedctl failover
keepalivedctl failover --back
