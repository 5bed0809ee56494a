# A PodMonitor and a PrometheusRule, which need the Prometheus Operator. Add the labels by which your
# Prometheus selects them. The alerts look at the namespace `chatterbox`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - pod-monitor.yaml
  - alerts.yaml
