# The defaults make a production cluster on three machines. docs/operate/kubernetes.md explains the
# choices, and values.schema.json refuses what the chart does not know.

image:
  repository: chatterbox
  # Empty: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of existing Secrets.
  pullSecrets: []

# 3, 5 or 7. To lower it, first run `REPLICAS=3 k8s/cluster.sh scale`, which drains the others.
voters: 3
# 1 adds a replica that keeps up without voting, and takes the place of a voter that dies.
standbys: 0
# An admission policy that refuses to stop voters by a smaller number, or by an upgrade while another
# replica is not ready. It belongs to the whole Kubernetes cluster: turn it off if you may only
# change your own namespace.
keepVoters: true
# The pods run as user and group 65532. false is only for a platform that assigns the user and the
# group of the volumes itself, such as OpenShift.
fixedUser: true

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
  # Each of the three services has the values from here to `priorityClassName`.
  #
  # Settings with the names of docs/operate/settings.md, such as `sends_burst: 40`.
  settings: {}
  # Further variables, such as a password from an existing Secret:
  #   - name: CHATTERBOX_GATEWAY_SMTP_URL
  #     valueFrom: {secretKeyRef: {name: mail, key: url}}
  env: []
  # Existing Secrets, whose keys all become variables.
  existingSecrets: []
  volumes: []
  volumeMounts: []
  # Further egress rules of the network policy, such as for a mail server in a private network.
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
  # required: never two replicas on one machine. preferred: also runs on fewer machines, for a trial.
  spread: required
  # Block storage or local disks, never a network file system.
  storage:
    size: 10Gi
    # Empty: the default class.
    className: ""
    # With a CSI driver better ReadWriteOncePod, so that no second pod can ever mount the disk.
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
  # Kubernetes never changes this after the installation. With OrderedReady, which the overlays have, a
  # pod whose image does not start stays until it is deleted, also after the image was taken back.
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

# The log of all services.
log:
  level: info
  format: json

# TLS between the services.
tls:
  # chart: a Job makes an authority and the certificates, and a CronJob renews them.
  # cert-manager: cert-manager does both; it must be installed.
  # existing: the Secrets below exist, each with ca.crt, tls.crt and tls.key.
  # none: plain text.
  source: chart
  existingSecrets:
    replica: replica-tls
    gateway: gateway-tls
    membership: membership-tls
    operator: operator-tls

ingress:
  enabled: false
  host: ""
  # Empty: the default class.
  className: ""
  # The existing Secret with the certificate of the host. Empty: the controller's default certificate.
  secretName: ""
  # false serves plain HTTP, for a controller behind a load balancer that ends TLS.
  https: true
  annotations: {}

# An HTTPRoute of the Gateway API, in the place of the Ingress.
httpRoute:
  enabled: false
  host: ""
  # Such as [{name: public, namespace: gateways, sectionName: https}].
  parentRefs: []

backups:
  enabled: true
  schedule: "0 3 * * *"
  timeZone: Etc/UTC
  keep: 7
  # Holds one more backup than are kept.
  storage:
    size: 50Gi
    className: ""
    accessMode: ReadWriteOnce
  # Mounts the claim once during the installation. Most classes make a disk only for a pod, and
  # `helm install --wait` would wait for it until the first night.
  bindAtOnce: true
  # Copies each backup to S3-compatible storage.
  s3:
    # Such as s3://BUCKET/FOLDER. Empty: no copies.
    url: ""
    # Such as https://s3.example.org. Empty: AWS.
    endpoint: ""
    region: ""
    # An existing Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
    existingSecret: ""
  # An image with a shell and tar, for the pods of `k8s/cluster.sh`.
  shellImage: busybox:1.37
  env: []
  volumes: []
  volumeMounts: []
  # With S3 the job may reach the port of the endpoint at any address. Rules here replace that.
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
  # true, as in the overlays, also cuts off the other pods of the namespace, except from the name server.
  wholeNamespace: false
  # Further name servers, such as [{ipBlock: {cidr: 169.254.20.10/32}}] for NodeLocal DNSCache.
  nameServers: []

monitoring:
  # The namespace that may scrape metrics, and in which the collector of traces runs.
  namespace: monitoring
  # Objects of the Prometheus Operator, and the labels by which your Prometheus selects them.
  podMonitor: false
  prometheusRule: false
  labels: {}

traces:
  # A collector that accepts OTLP over gRPC, such as http://collector.monitoring:4317. Empty: no traces.
  endpoint: ""
  # The share of the messages that is traced.
  ratio: 0.01
