#!/bin/bash
# keepalived runs this check. If nginx has died, the node gives up the VIP — even if nginx starts again.
PATH=/usr/sbin:/usr/bin:/sbin:/bin

log() {
  printf '%(%F %T)T %s\n' -1 "$1" >>/var/log/watch_nginx.log
}

pgrep -x nginx >/dev/null && exit 0

log "nginx is not running"
if ! nginx -c /usr/local/nginx/conf/nginx.conf; then
  log "nginx does not start; restarting keepalived"
else
  log "nginx runs again; restarting keepalived"
fi
# The restart stops the daemon that runs this script: MASTER → stopped → BACKUP.
service keepalived restart
