# `prod` with a PodMonitor and alerts for the Prometheus Operator.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: chatterbox
resources: [../prod]
components: [../../components/monitoring]
