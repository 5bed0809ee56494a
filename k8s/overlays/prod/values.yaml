# This overlay as values of the chart.
image: {repository: registry.example.org/chatterbox, tag: 1.1.0}
tls: {source: existing}
ingress: {enabled: true, host: chat.example.org, className: nginx, secretName: chat-certificate}
backups: {bindAtOnce: false}
networkPolicy: {wholeNamespace: true}
replica:
  storage: {size: 50Gi}
membership: {podManagementPolicy: OrderedReady}
gateway:
  autoscaler: {enabled: true}
  settings: {trusted_proxies: [10.244.0.0/16], public_url: ""}
