# Made from k8s/chart/templates/budgets.yaml by k8s/render.sh.
# How many pods a drained machine may evict at once. With one replica at a time, three voters keep a
# quorum of two, and five keep four. A replica that is not ready already counts as evicted.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: replica
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/component: replica}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gateway
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  maxUnavailable: 1
  # A gateway that is not ready serves nobody, whereas such a replica may still vote.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/component: gateway}
