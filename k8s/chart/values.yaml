# The defaults create a production cluster on three nodes. See docs/operate/kubernetes.md.
# Helm rejects any value that is not in values.schema.json.

image:
  repository: chatterbox
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of existing image pull Secrets.
  pullSecrets: []

# Number of voting replicas: 3, 5 or 7. Before you lower it, drain the extra voters with
# `REPLICAS=3 k8s/cluster.sh scale`.
voters: 3
# Set to 1 to add a standby: a non-voting replica that automatically replaces a failed voter.
standbys: 0
# The zone that the leader should be in, as in the nodes' label topology.kubernetes.io/zone. Needs
# Kubernetes 1.35 or later, which copies that label to pods. Leave empty to let any voter lead.
leaderZone: ""
# Installs an admission policy that protects the quorum. The policy rejects a lower replica count, and
# rejects upgrades while a replica is not ready. It is cluster-scoped, so turn it off if your
# permissions are limited to one namespace.
keepVoters: true
# Runs the pods as user and group 65532. Set to false only on a platform that assigns the user and
# the volume group itself, such as OpenShift.
fixedUser: true
# Allows an installation in a namespace that has backups, but has lost the volumes of all replicas.
startEmpty: false

gateway:
  # Ignored while the autoscaler is on.
  replicas: 2
  autoscaler:
    enabled: false
    min: 2
    max: 10
  service:
    type: ClusterIP
    annotations: {}
  # The values from here to `priorityClassName` also exist under `replica` and `membership`.
  #
  # Settings from docs/operate/settings.md, such as `sends_burst: 40`.
  settings: {}
  # Extra environment variables, such as a password from an existing Secret:
  #   - name: CHATTERBOX_GATEWAY_SMTP_URL
  #     valueFrom: {secretKeyRef: {name: mail, key: url}}
  env: []
  # Names of existing Secrets. Each key becomes an environment variable.
  existingSecrets: []
  volumes: []
  volumeMounts: []
  # Extra egress rules for the network policy, for example to reach an SMTP server in a private network.
  egress: []
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  podLabels: {}
  serviceAccountName: ""
  priorityClassName: ""

replica:
  # required: each replica needs its own node. preferred: replicas may share a node (for trials).
  spread: required
  # Use block storage or local disks, never a network file system.
  storage:
    size: 10Gi
    # Leave empty to use the default class.
    className: ""
    # With a CSI driver, prefer ReadWriteOncePod, which stops a second pod from mounting the volume.
    accessMode: ReadWriteOnce
  settings: {}
  env: []
  existingSecrets: []
  volumes: []
  volumeMounts: []
  egress: []
  resources:
    requests: {cpu: 200m, memory: 256Mi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  podLabels: {}
  serviceAccountName: ""
  priorityClassName: ""

membership:
  # Cannot be changed after installation. With OrderedReady, which the overlays use, you must delete
  # the pod by hand after rolling back an image that failed to start.
  podManagementPolicy: Parallel
  storage:
    size: 1Gi
    className: ""
    accessMode: ReadWriteOnce
  settings: {}
  env: []
  existingSecrets: []
  volumes: []
  volumeMounts: []
  egress: []
  resources:
    requests: {cpu: 20m, memory: 32Mi}
    limits: {memory: 128Mi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  podLabels: {}
  serviceAccountName: ""
  priorityClassName: ""

# Logging for all services.
log:
  level: info
  format: json

# TLS between the services.
tls:
  # chart: a Job creates a certificate authority (CA) and the certificates, and a CronJob renews them.
  # cert-manager: cert-manager issues and renews the certificates. Install it first.
  # existing: you provide the Secrets below, each with ca.crt, tls.crt and tls.key.
  # none: plain text. The chart sets `allow_plaintext` for the replicas and the membership service.
  source: chart
  existingSecrets:
    replica: replica-tls
    gateway: gateway-tls
    membership: membership-tls
    operator: operator-tls

ingress:
  enabled: false
  host: ""
  # Leave empty to use the default class.
  className: ""
  # An existing TLS Secret for the host. Leave empty to use the controller's default certificate.
  secretName: ""
  # Set to false to serve plain HTTP if a load balancer in front of the controller terminates TLS.
  https: true
  annotations: {}

# A Gateway API HTTPRoute, as an alternative to the Ingress.
httpRoute:
  enabled: false
  host: ""
  # Example: [{name: public, namespace: gateways, sectionName: https}].
  parentRefs: []

# An existing TURN server for huddles. See docs/operate/turn.md.
turn:
  # Example: ["turn:turn.example.org:3478", "turns:turn.example.org:443?transport=tcp"].
  urls: []
  # An existing Secret whose key `secret` has coturn's static-auth-secret.
  existingSecret: ""

# Continuous archiving, for point-in-time restore. The archiver takes its recipients, its S3 endpoint,
# region and credentials, and its pod settings from `backups`, even if nightly backups are off.
archive:
  # Example: s3://BUCKET/archive. Leave empty to turn archiving off.
  url: ""
  # How far back you can restore any moment. Leave empty for the previous value, or 14d. A lower value than
  # before takes effect only through `shortenWindow`.
  window: ""
  # How many monthly base backups stay beyond the window. Leave empty for the previous number. A new archive
  # keeps 3, or none if you set `window`.
  keepMonthly: ""
  # Sets a shorter window and deletes the older history at once. Overrides `window`.
  shortenWindow: ""
  # How often the archiver makes a base backup. Leave empty for 1d, or half the window if that is less.
  baseEvery: ""

backups:
  enabled: true
  # Public keys (age1…) from `chatterbox backup keygen`. Leave empty for unencrypted backups.
  recipients: []
  schedule: "0 3 * * *"
  timeZone: Etc/UTC
  keep: 7
  # The volume needs room for `keep` + 1 backups.
  storage:
    size: 50Gi
    className: ""
    accessMode: ReadWriteOnce
  # Mounts the volume once during installation. Most storage classes provision a volume only when a
  # pod uses it, so `helm install --wait` would otherwise wait for the first nightly backup.
  bindAtOnce: true
  # Copies each backup to S3-compatible storage.
  s3:
    # Example: s3://BUCKET/FOLDER. Leave empty to turn copying off.
    url: ""
    # Example: https://s3.example.org. Leave empty for AWS.
    endpoint: ""
    region: ""
    # An existing Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
    existingSecret: ""
    # Allows copies without `recipients`. Anyone who can read the bucket can then read all messages.
    unencrypted: false
  # An image with a shell and tar, for the temporary pods that `k8s/cluster.sh` starts.
  shellImage: busybox:1.37
  env: []
  volumes: []
  volumeMounts: []
  # With S3, the Job may connect to any IP address on the endpoint's port. Rules here replace that default.
  egress: []
  resources:
    requests: {cpu: 100m, memory: 64Mi}
    limits: {memory: 512Mi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  podLabels: {}
  serviceAccountName: ""
  priorityClassName: ""

networkPolicy:
  enabled: true
  # Set to true to also block all traffic except DNS for other pods in the namespace, as the overlays do.
  wholeNamespace: false
  # Extra DNS servers, such as [{ipBlock: {cidr: 169.254.20.10/32}}] for NodeLocal DNSCache.
  nameServers: []

monitoring:
  # The namespace where Prometheus and the trace collector run. The network policies allow their traffic.
  namespace: monitoring
  # Prometheus Operator resources. Set `labels` to match the selectors of your Prometheus.
  podMonitor: false
  prometheusRule: false
  labels: {}

traces:
  # An OTLP/gRPC collector, such as http://collector.monitoring:4317. Leave empty to turn tracing off.
  endpoint: ""
  # The fraction of messages to trace.
  ratio: 0.01
