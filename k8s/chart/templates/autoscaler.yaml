{{- if .Values.gateway.autoscaler.enabled -}}
# Scales gateways by their load, and down slowly: each removed one makes its clients reconnect.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  {{- include "chatterbox.metadata" (list . "gateway") | nindent 2 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: gateway}
  minReplicas: {{ .Values.gateway.autoscaler.min }}
  maxReplicas: {{ .Values.gateway.autoscaler.max }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        # Of a core. A share of the request would count in tenths of this, and eight people who chat
        # would start one gateway after another.
        target: {type: AverageValue, averageValue: 700m}
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 600
      policies:
        - {type: Pods, value: 1, periodSeconds: 120}
{{- end }}
