# What this overlay adds to ../prod/values.yaml, as values of the chart.
ingress: {enabled: false}
httpRoute:
  enabled: true
  host: chat.example.org
  parentRefs: [{name: public, namespace: gateways}]
