# Mounts the previous cluster secret during a rotation. It extends any file in the parent directory.
#
#   docker compose -f managed.yaml -f overrides/rotation.yaml up -d --wait node1
x-node: &node
  secrets: [cluster-secret.previous]

services:
  node1: *node
  node2: *node
  node3: *node

secrets:
  cluster-secret.previous:
    file: ./secrets/cluster-secret.previous
