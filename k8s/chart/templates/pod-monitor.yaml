{{- if .Values.monitoring.podMonitor -}}
# Has the Prometheus Operator scrape all services.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "chatterbox.metadata" (list . "chatterbox") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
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
{{- end }}
