#!/bin/sh -e
# deploy.sh DIRECTORY: replaces this node's configuration with that in DIRECTORY.
rm -f /etc/keepalived/conf.d/*.conf
cp -R "$1"/. /etc/keepalived
keepalivedctl check
keepalivedctl reload --dry-run
keepalivedctl reload
