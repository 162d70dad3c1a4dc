#!/bin/sh -e
# Restarts this node's daemon without an outage. Run it on the backup first.
keepalivedctl maintenance on
service keepalived restart
timeout 60 sh -c 'until keepalivedctl health live; do sleep 0.3; done'
keepalivedctl maintenance off
timeout 60 sh -c 'until keepalivedctl health ready; do sleep 0.3; done'
