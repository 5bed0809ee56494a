# What this overlay adds to ../prod/values.yaml, as values of the chart.
traces: {endpoint: "http://collector.monitoring:4317"}
