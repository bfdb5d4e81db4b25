# A control plane that watches your Valkey or Redis Cluster. Copy systemd/valkey.env to secrets/valkey.env and edit it first.
# The container has to reach every server at the address that CLUSTER NODES gives.

services:
  control-plane:
    image: shardconsole
    pull_policy: never
    restart: unless-stopped
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    command:
      - --fleet=redis
      - --bind=0.0.0.0
      - --data=/data/control-plane
    env_file: [secrets/valkey.env]
    ports: ["127.0.0.1:5080:5080"]
    volumes: ["valkey-control-plane:/data"]

volumes:
  valkey-control-plane:
