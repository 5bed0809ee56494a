# The chart's default values in the previous release.
image:
  repository: chatterbox
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []
voters: 3
standbys: 0
leaderZone: ""
keepVoters: true
fixedUser: true
gateway:
  replicas: 2
  autoscaler:
    enabled: false
    min: 2
    max: 10
  service:
    type: ClusterIP
    annotations: {}
  settings: {}
  env: []
  existingSecrets: []
  volumes: []
  volumeMounts: []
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
  spread: required
  storage:
    size: 10Gi
    className: ""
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
log:
  level: info
  format: json
tls:
  source: chart
  existingSecrets:
    replica: replica-tls
    gateway: gateway-tls
    membership: membership-tls
    operator: operator-tls
ingress:
  enabled: false
  host: ""
  className: ""
  secretName: ""
  https: true
  annotations: {}
httpRoute:
  enabled: false
  host: ""
  parentRefs: []
turn:
  urls: []
  existingSecret: ""
archive:
  url: ""
  window: 14d
  shortenWindow: ""
  baseEvery: ""
backups:
  enabled: true
  recipients: []
  schedule: "0 3 * * *"
  timeZone: Etc/UTC
  keep: 7
  storage:
    size: 50Gi
    className: ""
    accessMode: ReadWriteOnce
  bindAtOnce: true
  s3:
    url: ""
    endpoint: ""
    region: ""
    existingSecret: ""
  shellImage: busybox:1.37
  env: []
  volumes: []
  volumeMounts: []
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
  wholeNamespace: false
  nameServers: []
monitoring:
  namespace: monitoring
  podMonitor: false
  prometheusRule: false
  labels: {}
traces:
  endpoint: ""
  ratio: 0.01
