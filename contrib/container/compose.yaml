# One of these runs on each host, with the host's /etc/keepalived. See contrib/docs/container.md.
services:
  keepalived:
    image: localhost/sempervivum
    container_name: keepalived
    restart: unless-stopped
    network_mode: host
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, NET_RAW]
    read_only: true
    tmpfs: [/run, /tmp]
    volumes:
      # Mount the directory. A mounted file keeps its old text when an editor replaces it.
      - /etc/keepalived:/etc/keepalived:ro
      # This keeps `maintenance on` when the container is replaced.
      - state:/var/lib/keepalived
    healthcheck:
      test: [CMD, keepalivedctl, health, live]
      interval: 10s
volumes:
  state:
