# A control plane that watches your Valkey or Redis Cluster. Create secrets/valkey.env and the certificate first:
# see docs/operations/install.md.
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
      - --tls-certificate=/run/secrets/tls.crt
      - --tls-key=/run/secrets/tls.key
    secrets: [tls.crt, tls.key]
    env_file: [secrets/valkey.env]
    ports: ["127.0.0.1:5080:5080"]
    volumes: ["valkey-control-plane:/data"]

secrets:
  tls.crt:
    file: secrets/tls.crt
  tls.key:
    file: secrets/tls.key

volumes:
  valkey-control-plane:
