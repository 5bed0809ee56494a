# Made from k8s/chart/templates/pod-monitor.yaml by k8s/render.sh.
# Has the Prometheus Operator scrape all services.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: chatterbox
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: chatterbox}
  # The alerts and the dashboard know the jobs `replica`, `gateway` and `membership`.
  jobLabel: app.kubernetes.io/component
  podMetricsEndpoints:
    - port: metrics
      interval: 10s
      relabelings:
        # A pod's name outlasts its address, and tells more in an alert.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
