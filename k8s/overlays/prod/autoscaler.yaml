# Made from k8s/chart/templates/autoscaler.yaml by k8s/render.sh.
# Scales gateways by their load, and down slowly: each removed one makes its clients reconnect.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: gateway
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: gateway}
  minReplicas: 2
  maxReplicas: 10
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
