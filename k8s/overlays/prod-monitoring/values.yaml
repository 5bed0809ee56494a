# What this overlay adds to ../prod/values.yaml, as values of the chart.
monitoring: {podMonitor: true, prometheusRule: true}
