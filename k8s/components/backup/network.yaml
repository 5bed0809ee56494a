# Made from k8s/chart/templates/backup-network.yaml by k8s/render.sh.
# A backup asks the replicas and membership like an operator.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: backup
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/component: backup}
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/component: replica}}
      ports: [{protocol: TCP, port: 1061}]
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/component: membership}}
      ports: [{protocol: TCP, port: 1051}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: backup-membership
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/component: membership}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/component: backup}}
      ports: [{protocol: TCP, port: 1051}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: backup-replica
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/component: replica}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/component: backup}}
      ports: [{protocol: TCP, port: 1061}]
