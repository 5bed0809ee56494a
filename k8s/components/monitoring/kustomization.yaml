# A PodMonitor and a PrometheusRule, which need the Prometheus Operator. Add the labels by which your
# Prometheus selects them. The alerts name the namespace `chatterbox`, and kustomize does not change that:
# for another one, replace it in alerts.yaml.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - pod-monitor.yaml
  - alerts.yaml
