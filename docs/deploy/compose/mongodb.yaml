# Three nodes on one host. Each container holds an operator and its MongoDB.
# docs/how-to/docker-compose.md explains how to build the image and to create the two files in ./secrets.
#
#   docker compose -f mongodb.yaml up -d --wait
name: shareddb-mongodb

x-node: &node
  image: ${SHAREDDB_IMAGE:-shareddb:mongodb}
  restart: unless-stopped
  stop_grace_period: 6m
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  secrets: [password, cluster-secret]

x-settings: &settings
  ENGINE_FAMILY: mongodb
  DB_INIT_PASS_FILE: /run/secrets/password
  CLUSTER_SECRET_FILE: /run/secrets/cluster-secret
  PEERS: node1,node2,node3
  ENGINE_MEMORY: 512MiB # Each node would otherwise size its cache for the whole machine.
  # Clients in this network use mongodb://node1:27018,node2:27018,node3:27018/?replicaSet=shareddb
  # Clients on the host use mongodb://127.0.0.1:27018/?replicaSet=shareddb&directConnection=true
  REPLICA_SET_NAME: ${REPLICA_SET_NAME-shareddb}

services:
  node1:
    <<: *node
    environment:
      <<: *settings
      NODE_NAME: node1
      ADVERTISE_HOST: node1
    ports:
      - ${PUBLISH_ADDRESS:-127.0.0.1}:${NODE1_CLIENT_PORT:-27018}:27018
      - ${PUBLISH_ADDRESS:-127.0.0.1}:${NODE1_ADMIN_PORT:-8008}:8008
    volumes:
      - node1:/var/lib/shareddb

  node2:
    <<: *node
    environment:
      <<: *settings
      NODE_NAME: node2
      ADVERTISE_HOST: node2
    ports:
      - ${PUBLISH_ADDRESS:-127.0.0.1}:${NODE2_CLIENT_PORT:-27019}:27018
      - ${PUBLISH_ADDRESS:-127.0.0.1}:${NODE2_ADMIN_PORT:-8009}:8008
    volumes:
      - node2:/var/lib/shareddb

  node3:
    <<: *node
    environment:
      <<: *settings
      NODE_NAME: node3
      ADVERTISE_HOST: node3
    ports:
      - ${PUBLISH_ADDRESS:-127.0.0.1}:${NODE3_CLIENT_PORT:-27020}:27018
      - ${PUBLISH_ADDRESS:-127.0.0.1}:${NODE3_ADMIN_PORT:-8010}:8008
    volumes:
      - node3:/var/lib/shareddb

volumes:
  node1:
  node2:
  node3:

secrets:
  password:
    file: ./secrets/password
  cluster-secret:
    file: ./secrets/cluster-secret
