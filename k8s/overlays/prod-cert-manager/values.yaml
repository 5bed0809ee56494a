# What this overlay adds to ../prod/values.yaml, as values of the chart.
tls: {source: cert-manager}
