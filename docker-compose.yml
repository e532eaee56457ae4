# Three coordinators, two platforms and the demo, with TLS and authentication: `docker compose up --build --wait`.
# The console is at https://localhost:8181; docs/reference/installation.md#run-in-containers says how to sign in.
# All ports are published on the host's loopback only. `docker compose run --rm operator status` runs a command of `corral` as the operator.
# test/system/e2e/compose reads this file and starts the same commands, with the same configuration, as processes.
x-corral:
  &corral # Only `init` builds it, because parallel builds of one tag can fail. A registry would have an unrelated image of this name.
  image: corral
  pull_policy: never
  read_only: true
  # Commands such as `corral restore` need a temporary directory, which a read-only root lacks.
  tmpfs: [/tmp]
  restart: unless-stopped

# `docker compose up --wait` returns when everything is healthy. A coordinator is when it is in an ensemble, a platform when it reaches one.
x-health: &health
  interval: 10s
  timeout: 5s
  start_period: 30s
  retries: 3

# Each program sees its own certificate and credentials only.
x-configuration: &configuration
  type: volume
  source: configuration
  target: /etc/corral
  read_only: true

x-after-init: &after-init
  init: { condition: service_completed_successfully }

x-coordinator: &coordinator
  <<: *corral
  command: [corral, serve, /etc/corral/corral.yaml]
  depends_on: *after-init
  stop_grace_period: 15s
  healthcheck:
    <<: *health
    test: [CMD, corral, health, '127.0.0.1:8180']

# Starts without coordinators and waits for them by itself.
x-platform: &platform
  <<: *corral
  command: [corral, platform, /etc/corral/platform.yaml]
  environment: { CORRAL_PLATFORM_AUTH_STORED_TOKENS: 'true' }
  volumes: [{ <<: *configuration, volume: { subpath: platform } }]
  depends_on: *after-init
  healthcheck:
    <<: *health
    test: [CMD, corral, health, 'https://127.0.0.1:8181']

services:
  # Makes a certificate authority, certificates and credentials, once.
  init:
    <<: *corral
    build: { context: ., args: [CORRAL_COMMIT] }
    restart: 'no'
    command:
      - corral
      - init
      - --production=/data
      - --if-not-exists
      - --members=coordinator-1,coordinator-2,coordinator-3
      - --platforms=platform-1,platform-2
      - --services=demo
      - --config-dir=/etc/corral
      - --data-dir=/data
    volumes: [configuration:/data]

  coordinator-1:
    <<: *coordinator
    ports: ['127.0.0.1:2281:2281']
    volumes: [coordinator-1:/data, { <<: *configuration, volume: { subpath: member-1 } }]
  coordinator-2:
    <<: *coordinator
    ports: ['127.0.0.1:2282:2281']
    volumes: [coordinator-2:/data, { <<: *configuration, volume: { subpath: member-2 } }]
  coordinator-3:
    <<: *coordinator
    ports: ['127.0.0.1:2283:2281']
    volumes: [coordinator-3:/data, { <<: *configuration, volume: { subpath: member-3 } }]

  # Gives the demo its roles, each time; then it is there for `docker compose run`.
  operator:
    <<: *corral
    restart: 'no'
    entrypoint: [/corral/config/image/entrypoint.sh, node, --env-file=/etc/corral/env, corral.cjs]
    command: [acl, close, config/compose/acl.yaml, --apply]
    environment: { CORRAL_URL: 'https://platform-1:8181,https://platform-2:8181' }
    volumes: [{ <<: *configuration, volume: { subpath: operator } }]
    depends_on:
      coordinator-1: { condition: service_healthy }
      coordinator-2: { condition: service_healthy }
      coordinator-3: { condition: service_healthy }

  # Keeps a checked copy of each hour for a week. If one fails, the container ends and is started again.
  backups:
    <<: *corral
    command: [node, --env-file=/etc/corral/env, corral.cjs, backup, /data, --keep, 7d, --every, 1h]
    volumes: [backups:/data, { <<: *configuration, volume: { subpath: operator } }]
    depends_on:
      operator: { condition: service_completed_successfully }
    # The image's check is that of a member.
    healthcheck: { <<: *health, test: [CMD, node, --env-file=/etc/corral/env, corral.cjs, ls, /] }

  platform-1:
    <<: *platform
    ports: ['127.0.0.1:8181:8181', '127.0.0.1:8182:8182']
  platform-2:
    <<: *platform
    ports: ['127.0.0.1:8281:8181', '127.0.0.1:8282:8182']

  demo:
    <<: *corral
    command: [node, --env-file=/etc/corral/env, demo.cjs]
    # The storefront, which is open to customers: curl localhost:3000/products
    ports: ['127.0.0.1:3000:3000']
    volumes: [demo:/data, { <<: *configuration, volume: { subpath: demo } }]
    environment:
      DEMO_HOST: 0.0.0.0
      DEMO_DIRECTORY: /data
    depends_on:
      operator: { condition: service_completed_successfully }
    healthcheck:
      <<: *health
      test: [CMD, corral, health, '127.0.0.1:3000/health']

volumes:
  backups:
  configuration:
  coordinator-1:
  coordinator-2:
  coordinator-3:
  demo:
