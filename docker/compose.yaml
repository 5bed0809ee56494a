# The whole cluster on one machine: `make up MODE=compose BUILD=release`, or from the root of the repository
#
#   docker compose -p chatterbox -f docker/compose.yaml up -d                     (v2)
#   make images; docker-compose -p chatterbox -f docker/compose.yaml up -d       (v1.29)
#
# Version 1 builds without BuildKit, so the image has to be built first. The file works with both
# versions and therefore avoids `version:` (v2 warns), `name:` (v1 refuses; use -p) and `up --wait`
# (docker/cluster.sh waits instead).
#
# `docker/cluster.sh setup-link` then prints the link that creates the owner's account.
#
# Settings, from the environment or docker/.env:
#   CHATTERBOX_PUBLISH          address:port of the web app (127.0.0.1:1050). 0.0.0.0:1050, or a port
#                               alone, publishes it on all network interfaces
#   CHATTERBOX_PUBLISH_SECOND   the same for the second gateway (127.0.0.1:1052)
#   COMPOSE_PROFILES            a comma-separated list:
#                               two-gateways: a second gateway on its own port
#                               standby: a fourth replica, which replaces a dead voter
#                               archive: continuous archiving (docs/operate/backup.md)
#                               turn: a TURN server for huddles (docs/operate/turn.md)
#                               observe: Prometheus with metrics and alerts at 127.0.0.1:9090,
#                               Grafana with metrics, alerts and traces at 127.0.0.1:3000
#   CHATTERBOX_IMAGE            image to run (chatterbox:local, built here)
#   CHATTERBOX_CERTIFICATES     empty: plain text between the services, for debugging
#   CHATTERBOX_CERTIFICATE      directory with tls.crt and tls.key: HTTPS for users (https.yaml)
#   CHATTERBOX_ARCHIVE_TO       s3://BUCKET/FOLDER, or an absolute path (archive-directory.yaml). If it
#                               is set, docker/cluster.sh adds the profile archive
#   CHATTERBOX_BACKUP_RECIPIENTS
#                               public keys that encrypt the archive and backups
#   CHATTERBOX_ARCHIVE_WINDOW, CHATTERBOX_ARCHIVE_KEEP_MONTHLY, CHATTERBOX_ARCHIVE_BASE_EVERY, AWS_ACCESS_KEY_ID,
#   AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, AWS_REGION, AWS_ENDPOINT_URL, AWS_S3_ADDRESSING_STYLE
#                               passed to the archiver
#   CHATTERBOX_DEMO             true: owners and admins may inject faults from the cluster panel
#   CHATTERBOX_GATEWAY_PUBLIC_URL, CHATTERBOX_GATEWAY_OUTGOING_NETWORKS,
#   CHATTERBOX_GATEWAY_SMTP_URL, CHATTERBOX_GATEWAY_MAIL_FROM
#                               for email, passkeys and single sign-on (docs/operate/sign-in.md)
#   CHATTERBOX_GATEWAY_TURN_URLS, CHATTERBOX_GATEWAY_TURN_SECRET
#                               the TURN server: that of the profile turn, or another one
#   CHATTERBOX_TURN_IP          this machine's public IPv4 address, for the profile turn
#   CHATTERBOX_GATEWAY_TRUSTED_PROXIES
#                               the reverse proxy's IP address as the container sees it
#   RUST_LOG, CHATTERBOX_LOG_FORMAT, OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_TRACES_SAMPLER,
#   OTEL_TRACES_SAMPLER_ARG     passed to every service. With the profile observe, the endpoint
#                               for traces is http://traces:4317

x-service: &service
  image: ${CHATTERBOX_IMAGE:-chatterbox:local}
  build:
    context: ..
    dockerfile: docker/Dockerfile
  # Restarts after a crash and when the machine starts, but not after `docker kill` or `docker
  # stop`; `docker start` or `make up` undo those.
  restart: unless-stopped
  # Gives a replica time to transfer leadership and close its files, and a gateway time to send its
  # clients to another one. A kill is safe, but the others take longer to recover.
  stop_grace_period: 20s
  # Read-only except for /data, without root and without a way to gain privileges.
  read_only: true
  tmpfs:
    - /tmp:size=16m,mode=1777
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Far above what a healthy service needs, so that a faulty one cannot take down the machine.
  pids_limit: 256
  mem_limit: 1g
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: "3"}
  # The engine's name server only knows running containers and forwards all other names to the
  # outside, which this network cannot reach. Without these options every connection attempt to a
  # stopped replica would block a thread for ten seconds.
  dns_opt: ["timeout:1", "attempts:1"]
  networks: [cluster]
  depends_on:
    certificates: {condition: service_healthy}

# Variables without a value are passed on if they are set here; otherwise the default applies.
x-environment: &environment
  RUST_LOG:
  CHATTERBOX_LOG_FORMAT:
  OTEL_EXPORTER_OTLP_ENDPOINT:
  OTEL_TRACES_SAMPLER:
  OTEL_TRACES_SAMPLER_ARG:
  # Used by `chatterbox` in any of the containers.
  CHATTERBOX_TLS: &certificate "${CHATTERBOX_CERTIFICATES-/tls/own}"

# Five seconds between probes: short enough to notice a stopped service, and five probes of a few
# milliseconds are no load on two cores.
x-probe: &probe
  interval: 5s
  timeout: 3s
  retries: 3
  start_period: 30s

x-replica-environment: &replica-environment
  <<: *environment
  CHATTERBOX_REPLICA_LISTEN: 0.0.0.0:1061
  CHATTERBOX_REPLICA_DATA: /data
  CHATTERBOX_REPLICA_MEMBERSHIP: http://membership:1051
  # Reachable inside the cluster's network only.
  CHATTERBOX_REPLICA_METRICS: 0.0.0.0:1090
  CHATTERBOX_REPLICA_TLS: *certificate
  # Takes effect only if the operator turns TLS off with an empty CHATTERBOX_CERTIFICATES.
  CHATTERBOX_REPLICA_ALLOW_PLAINTEXT: &plaintext "true"
  CHATTERBOX_REPLICA_DEMO: "${CHATTERBOX_DEMO:-false}"

x-replica: &replica
  <<: *service
  command: ["/usr/local/bin/chatterbox", "replica"]
  healthcheck:
    <<: *probe
    test: ["CMD", "/usr/local/bin/chatterbox", "health", "grpc://127.0.0.1:1061"]

x-gateway: &gateway
  <<: *service
  command: ["/usr/local/bin/chatterbox", "gateway"]
  # /data has nothing but an export while the page imports it.
  volumes: ["tls-gateway:/tls/own:ro", "/data"]
  healthcheck:
    <<: *probe
    test: ["CMD", "/usr/local/bin/chatterbox", "health", "http://127.0.0.1:1050/health/ready"]
  networks: [cluster, public]

x-gateway-environment: &gateway-environment
  <<: *environment
  CHATTERBOX_GATEWAY_LISTEN: 0.0.0.0:1050
  CHATTERBOX_GATEWAY_MEMBERSHIP: http://membership:1051
  CHATTERBOX_GATEWAY_METRICS: 0.0.0.0:1090
  CHATTERBOX_GATEWAY_TLS: *certificate
  CHATTERBOX_GATEWAY_SCRATCH_DIR: /data
  CHATTERBOX_GATEWAY_DEMO: "${CHATTERBOX_DEMO:-false}"
  CHATTERBOX_GATEWAY_PUBLIC_URL:
  CHATTERBOX_GATEWAY_OUTGOING_NETWORKS:
  CHATTERBOX_GATEWAY_SMTP_URL:
  CHATTERBOX_GATEWAY_MAIL_FROM:
  CHATTERBOX_GATEWAY_TRUSTED_PROXIES:
  CHATTERBOX_GATEWAY_TURN_URLS:
  CHATTERBOX_GATEWAY_TURN_SECRET:

# Services need only the certificates to start. They wait for each other automatically, as they must
# whenever one of them restarts.
services:
  # The local certificate authority. It creates itself and a certificate for each role at the first
  # start, and renews those that expire soon; services load a new one without a restart. Only this
  # container holds the authority's key, and it is alone in its network.
  certificates:
    <<: *service
    command:
      [/usr/local/bin/chatterbox, ca, ensure, --dir, /tls, --cluster, chatterbox, --follow]
    environment:
      RUST_LOG:
    depends_on: {}
    networks: [apart]
    volumes:
      - "tls-authority:/tls/ca"
      - "tls-replica:/tls/replica"
      - "tls-gateway:/tls/gateway"
      - "tls-membership:/tls/membership"
      - "tls-operator:/tls/operator"
    healthcheck:
      <<: *probe
      test: ["CMD", "/usr/local/bin/chatterbox", "ca", "show", "/tls/operator"]

  # `chatterbox` with an operator's certificate, which permits more than that of a service:
  # `docker compose -p chatterbox -f docker/compose.yaml run --rm operator node list`.
  operator:
    <<: *service
    profiles: [operator]
    restart: "no"
    entrypoint: ["/usr/local/bin/chatterbox"]
    command: ["status"]
    environment:
      <<: *environment
      CHATTERBOX_GATEWAY_MEMBERSHIP: http://membership:1051
      CHATTERBOX_GATEWAY_PUBLIC_URL:
      CHATTERBOX_BACKUP_RECIPIENTS:
      # An import or an encrypted backup needs more than /tmp has.
      TMPDIR: /data
    volumes: ["operator:/data", "tls-operator:/tls/own:ro"]

  # Makes a backup every day, in the volume `backups`.
  backup:
    <<: *service
    command: [/usr/local/bin/chatterbox, backup, --daily, --wait=120, --into=/data/backups]
    environment:
      <<: *environment
      CHATTERBOX_GATEWAY_MEMBERSHIP: http://membership:1051
      CHATTERBOX_BACKUP_RECIPIENTS:
      TMPDIR: /data
    volumes: ["backups:/data", "tls-operator:/tls/own:ro"]

  # Copies every change to the archive: `--profile archive`.
  archiver:
    <<: *service
    profiles: [archive]
    command: [/usr/local/bin/chatterbox, archive, run]
    environment:
      <<: *environment
      CHATTERBOX_GATEWAY_MEMBERSHIP: http://membership:1051
      TMPDIR: /data
      CHATTERBOX_ARCHIVE_TO:
      CHATTERBOX_ARCHIVE_WINDOW:
      CHATTERBOX_ARCHIVE_SHORTEN_WINDOW:
      CHATTERBOX_ARCHIVE_BASE_EVERY:
      CHATTERBOX_ARCHIVE_KEEP_MONTHLY:
      CHATTERBOX_BACKUP_RECIPIENTS:
      AWS_ACCESS_KEY_ID:
      AWS_SECRET_ACCESS_KEY:
      AWS_SESSION_TOKEN:
      AWS_REGION:
      AWS_ENDPOINT_URL:
      AWS_S3_ADDRESSING_STYLE:
    volumes: ["archiver:/data", "tls-operator:/tls/own:ro"]
    networks: [cluster, public]
    # Compose stops it before the replicas, so that it can archive the last messages.
    depends_on: [replica-1, replica-2, replica-3]

  membership:
    <<: *service
    command: ["/usr/local/bin/chatterbox", "membership"]
    environment:
      <<: *environment
      CHATTERBOX_MEMBERSHIP_LISTEN: 0.0.0.0:1051
      CHATTERBOX_MEMBERSHIP_DATA: /data
      CHATTERBOX_MEMBERSHIP_CLUSTER: chatterbox
      CHATTERBOX_MEMBERSHIP_REPLICAS: "3"
      CHATTERBOX_MEMBERSHIP_METRICS: 0.0.0.0:1090
      CHATTERBOX_MEMBERSHIP_TLS: *certificate
      CHATTERBOX_MEMBERSHIP_ALLOW_PLAINTEXT: *plaintext
    volumes: ["membership:/data", "tls-membership:/tls/own:ro", "started:/started:ro"]
    healthcheck:
      <<: *probe
      test: ["CMD", "/usr/local/bin/chatterbox", "health", "grpc://127.0.0.1:1051"]

  # Three services instead of one with three copies, because a replica needs the same disk and the
  # same address after a restart.
  replica-1:
    <<: *replica
    environment:
      <<: *replica-environment
      CHATTERBOX_REPLICA_ADVERTISE: replica-1:1061
    volumes: ["replica-1:/data", "tls-replica:/tls/own:ro"]
  replica-2:
    <<: *replica
    environment:
      <<: *replica-environment
      CHATTERBOX_REPLICA_ADVERTISE: replica-2:1061
    volumes: ["replica-2:/data", "tls-replica:/tls/own:ro"]
  replica-3:
    <<: *replica
    environment:
      <<: *replica-environment
      CHATTERBOX_REPLICA_ADVERTISE: replica-3:1061
    volumes: ["replica-3:/data", "tls-replica:/tls/own:ro"]

  # A fourth replica: `--profile standby`. It does not vote until it replaces a dead voter. If a new
  # cluster starts with it, the last of the four to register becomes the standby.
  standby:
    <<: *replica
    profiles: [standby]
    environment:
      <<: *replica-environment
      CHATTERBOX_REPLICA_ADVERTISE: standby:1061
    volumes: ["standby:/data", "tls-replica:/tls/own:ro"]

  gateway-1:
    <<: *gateway
    environment:
      <<: *gateway-environment
      CHATTERBOX_GATEWAY_NAME: gateway-1
    ports: ["${CHATTERBOX_PUBLISH:-127.0.0.1:1050}:1050"]

  # Relays huddles between browsers that cannot connect directly: `--profile turn`. The relay ports are not
  # published, because browsers reach each other's ports inside the container. Port 3478 is published on
  # all interfaces, but coturn starts only if CHATTERBOX_TURN_IP and the secret are set.
  turn:
    profiles: [turn]
    image: ${CHATTERBOX_TURN_IMAGE:-coturn/coturn:4.19.2}
    restart: unless-stopped
    read_only: true
    tmpfs: ["/tmp:size=16m,mode=1777"]
    cap_drop: [ALL]
    # The image's binary has this file capability, and cannot be executed without it.
    cap_add: [NET_BIND_SERVICE]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 512m
    logging:
      driver: json-file
      options: {max-size: 10m, max-file: "3"}
    entrypoint: [sh, /etc/chatterbox/turn.sh]
    environment:
      CHATTERBOX_GATEWAY_TURN_SECRET:
      CHATTERBOX_TURN_IP:
    volumes:
      - "./turn.sh:/etc/chatterbox/turn.sh:ro"
      - "./turnserver.conf:/etc/chatterbox/turnserver.conf:ro"
    networks: [turn]
    ports: ["3478:3478/udp", "3478:3478/tcp"]

  # Collects the metrics of all services and evaluates the alerts: `--profile observe`.
  prometheus:
    profiles: [observe]
    image: ${CHATTERBOX_PROMETHEUS_IMAGE:-prom/prometheus:v3.13.2}
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 1g
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    volumes: ["./observe:/etc/prometheus:ro", "prometheus:/prometheus"]
    networks: [cluster, public]
    ports: ["127.0.0.1:${CHATTERBOX_PROMETHEUS:-9090}:9090"]

  # Receives traces by OTLP and keeps the newest 50,000 in memory.
  traces:
    profiles: [observe]
    image: ${CHATTERBOX_TRACES_IMAGE:-jaegertracing/jaeger:2.21.0}
    restart: unless-stopped
    user: "10001"
    read_only: true
    tmpfs: ["/tmp:size=16m,mode=1777"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 1g
    command: [--config, /etc/jaeger/jaeger.yaml]
    volumes: ["./observe/jaeger.yaml:/etc/jaeger/jaeger.yaml:ro"]
    networks: [cluster]

  # The dashboards of docker/observe, without a sign-in: the port is open to this machine only.
  grafana:
    profiles: [observe]
    image: ${CHATTERBOX_GRAFANA_IMAGE:-grafana/grafana:13.1.3}
    restart: unless-stopped
    user: "472"
    read_only: true
    tmpfs: ["/tmp:size=16m,mode=1777"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 512m
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/chatterbox/dashboards/chatterbox.json
    volumes:
      - "./observe/grafana/provisioning:/etc/grafana/provisioning:ro"
      - "./observe/grafana/dashboards:/etc/chatterbox/dashboards:ro"
      - "grafana:/var/lib/grafana"
    networks: [cluster, public]
    ports: ["127.0.0.1:${CHATTERBOX_GRAFANA:-3000}:3000"]

  # A second gateway for the same rooms: `--profile two-gateways`.
  gateway-2:
    <<: *gateway
    profiles: [two-gateways]
    environment:
      <<: *gateway-environment
      CHATTERBOX_GATEWAY_NAME: gateway-2
    ports: ["${CHATTERBOX_PUBLISH_SECOND:-127.0.0.1:1052}:1050"]

# The volume of a replica is its identity. A lost one is replaced by a new node, never restored from
# a copy.
volumes:
  prometheus:
  grafana:
  tls-authority:
  tls-replica:
  tls-gateway:
  tls-membership:
  tls-operator:
  operator:
  backups:
  archiver:
  # Stays empty. It tells docker/cluster.sh that this project had a cluster, if the volumes below are lost.
  started:
  membership:
  replica-1:
  replica-2:
  replica-3:
  standby:

networks:
  # Connects the services with each other. It has no route to the outside.
  cluster:
    internal: true
  # Isolates the certificate authority.
  apart:
    internal: true
  # Keeps the TURN server away from the other containers.
  turn:
  # Lets gateways and dashboards publish their ports, and the archiver reach its bucket.
  public:
