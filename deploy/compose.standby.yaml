# Three nodes, and two control plane instances on your PostgreSQL. Create the secrets as for compose.yaml, and secrets/database.env:
# see docs/operations/high-availability.md.

x-service: &service
  image: shardconsole
  pull_policy: never
  restart: unless-stopped
  # A stopping node hands over its leaderships first.
  stop_grace_period: 30s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  secrets: [cluster-key, tls.crt, tls.key, ca.crt]

services:
  control-plane-1:
    <<: *service
    command:
      - --bind=0.0.0.0
      - --announce=control-plane-1
      - --local-nodes=0
      - --seed-admin=node-1:7301,node-2:7301,node-3:7301
      - --cluster-key-file=/run/secrets/cluster-key
      - --tls-certificate=/run/secrets/tls.crt
      - --tls-key=/run/secrets/tls.key
      - --node-ca=/run/secrets/ca.crt
    env_file: [secrets/database.env]
    ports: ["127.0.0.1:5080:5080"]

  control-plane-2:
    <<: *service
    command:
      - --bind=0.0.0.0
      - --announce=control-plane-2
      - --local-nodes=0
      - --seed-admin=node-1:7301,node-2:7301,node-3:7301
      - --cluster-key-file=/run/secrets/cluster-key
      - --tls-certificate=/run/secrets/tls.crt
      - --tls-key=/run/secrets/tls.key
      - --node-ca=/run/secrets/ca.crt
    env_file: [secrets/database.env]
    ports: ["127.0.0.1:5081:5080"]

  node-1:
    <<: *service
    command:
      - node
      - --name=node-1
      - --bind=0.0.0.0
      - --announce=node-1
      - --found=3
      - --seed=node-2:7201
      - --seed=node-3:7201
      - --data=/data/node
      - --cluster-key-file=/run/secrets/cluster-key
      - --tls-certificate=/run/secrets/tls.crt
      - --tls-key=/run/secrets/tls.key
      - --tls-ca=/run/secrets/ca.crt
      - --control-plane-certificate=/run/secrets/ca.crt
      - --control-plane=https://control-plane-1:5080
      - --control-plane=https://control-plane-2:5080
    env_file: [secrets/node.env]
    volumes: ["node-1:/data"]

  node-2:
    <<: *service
    command:
      - node
      - --name=node-2
      - --bind=0.0.0.0
      - --announce=node-2
      - --found=3
      - --seed=node-1:7201
      - --seed=node-3:7201
      - --data=/data/node
      - --cluster-key-file=/run/secrets/cluster-key
      - --tls-certificate=/run/secrets/tls.crt
      - --tls-key=/run/secrets/tls.key
      - --tls-ca=/run/secrets/ca.crt
      - --control-plane-certificate=/run/secrets/ca.crt
      - --control-plane=https://control-plane-1:5080
      - --control-plane=https://control-plane-2:5080
    env_file: [secrets/node.env]
    volumes: ["node-2:/data"]

  node-3:
    <<: *service
    command:
      - node
      - --name=node-3
      - --bind=0.0.0.0
      - --announce=node-3
      - --found=3
      - --seed=node-1:7201
      - --seed=node-2:7201
      - --data=/data/node
      - --cluster-key-file=/run/secrets/cluster-key
      - --tls-certificate=/run/secrets/tls.crt
      - --tls-key=/run/secrets/tls.key
      - --tls-ca=/run/secrets/ca.crt
      - --control-plane-certificate=/run/secrets/ca.crt
      - --control-plane=https://control-plane-1:5080
      - --control-plane=https://control-plane-2:5080
    env_file: [secrets/node.env]
    volumes: ["node-3:/data"]

secrets:
  cluster-key:
    file: secrets/cluster.key
  tls.crt:
    file: secrets/tls.crt
  tls.key:
    file: secrets/tls.key
  ca.crt:
    file: secrets/ca.crt

volumes:
  node-1:
  node-2:
  node-3:
