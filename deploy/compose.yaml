# The default world, each node in a container that is a machine of its own. Made and started in this folder:
#
#   docker build -t bluemarble:0.5.0 -f Dockerfile ..
#   bluemarble world certs --topology topology.json
#   touch keys/global-0.bluemarble/.found    # only for a new world
#   KEYS_OWNER=$(id -u) docker compose up --detach
#
# Stop it with `docker compose stop`. After `bluemarble down`, Docker starts the containers again.
x-node: &node
  image: bluemarble:0.5.0
  # Only the owner can read the keys. Folders that an earlier image has written belong to root.
  user: ${KEYS_OWNER:-0}
  # Unlike `on-failure`, this also starts the containers after Docker or the machine has restarted.
  restart: unless-stopped
  stop_grace_period: 30s
  # What is told to a container: SIGTERM to the supervisor, which ends its node in order.
  init: true

services:
  global-0:
    <<: *node
    command: up --data /data --topology /topology.json --only global-0 --service
    hostname: global-0.bluemarble
    networks: { default: { aliases: [global-0.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/global-0.bluemarble:/data]
  global-1:
    <<: *node
    command: up --data /data --topology /topology.json --only global-1 --service
    hostname: global-1.bluemarble
    networks: { default: { aliases: [global-1.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/global-1.bluemarble:/data]
  global-2:
    <<: *node
    command: up --data /data --topology /topology.json --only global-2 --service
    hostname: global-2.bluemarble
    networks: { default: { aliases: [global-2.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/global-2.bluemarble:/data]
  global-3:
    <<: *node
    command: up --data /data --topology /topology.json --only global-3 --service
    hostname: global-3.bluemarble
    networks: { default: { aliases: [global-3.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/global-3.bluemarble:/data]
  global-4:
    <<: *node
    command: up --data /data --topology /topology.json --only global-4 --service
    hostname: global-4.bluemarble
    networks: { default: { aliases: [global-4.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/global-4.bluemarble:/data]
  region-0:
    <<: *node
    command: up --data /data --topology /topology.json --only region-0 --service --players-port 7480
    hostname: region-0.bluemarble
    networks: { default: { aliases: [region-0.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/region-0.bluemarble:/data]
    ports: ['7406:7480']
  region-1:
    <<: *node
    command: up --data /data --topology /topology.json --only region-1 --service --players-port 7480
    hostname: region-1.bluemarble
    networks: { default: { aliases: [region-1.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/region-1.bluemarble:/data]
    ports: ['7407:7480']
  region-2:
    <<: *node
    command: up --data /data --topology /topology.json --only region-2 --service --players-port 7480
    hostname: region-2.bluemarble
    networks: { default: { aliases: [region-2.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/region-2.bluemarble:/data]
    ports: ['7408:7480']
  region-3:
    <<: *node
    command: up --data /data --topology /topology.json --only region-3 --service --players-port 7480
    hostname: region-3.bluemarble
    networks: { default: { aliases: [region-3.bluemarble] } }
    volumes: [./topology.json:/topology.json:ro, ./keys/region-3.bluemarble:/data]
    ports: ['7409:7480']
