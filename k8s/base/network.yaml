# Made from k8s/chart/templates/network.yaml by k8s/render.sh.
# Allows the connections shown in ARCHITECTURE.md and refuses all others, in both directions. This
# needs a network plugin that enforces policies. Kubelets always reach the probes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nothing
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: names
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector: {}
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector: {}
          podSelector:
            matchLabels: {k8s-app: kube-dns}
      ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: metrics
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector: {}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: "monitoring"}
      ports: [{protocol: TCP, port: metrics}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gateway
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/component: gateway}
  policyTypes: [Ingress, Egress]
  ingress:
    # Users, through a load balancer or an ingress controller.
    - ports: [{protocol: TCP, port: http}]
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/component: replica}}
      ports: [{protocol: TCP, port: 1061}]
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/component: membership}}
      ports: [{protocol: TCP, port: 1051}]
    # Push services and mail servers, in the public internet only.
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except: [10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16]
        - ipBlock:
            cidr: 2000::/3
      ports:
        - {protocol: TCP, port: 443}
        - {protocol: TCP, port: 465}
        - {protocol: TCP, port: 587}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: replica
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/component: replica}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/component: replica}}
        - podSelector: {matchLabels: {app.kubernetes.io/component: gateway}}
        - podSelector: {matchLabels: {app.kubernetes.io/component: membership}}
      ports: [{protocol: TCP, port: 1061}]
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
  name: membership
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/component: membership}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/component: replica}}
        - podSelector: {matchLabels: {app.kubernetes.io/component: gateway}}
      ports: [{protocol: TCP, port: 1051}]
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/component: replica}}
      ports: [{protocol: TCP, port: 1061}]
