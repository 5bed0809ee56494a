# This overlay as values of the chart.
image: {tag: local}
keepVoters: false
tls: {source: none}
backups: {enabled: false}
networkPolicy: {wholeNamespace: true}
gateway:
  settings: {trial: true}
replica:
  spread: preferred
  storage: {size: 1Gi}
  resources:
    requests: {cpu: 50m, memory: 64Mi}
membership:
  podManagementPolicy: OrderedReady
  settings: {replace_after_ms: 15000}
