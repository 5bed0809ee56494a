# Made from k8s/chart/templates/traces.yaml by k8s/render.sh.
# Lets all services reach the collector of traces.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: traces
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector: {}
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: "monitoring"}
      ports: [{protocol: TCP, port: 4317}]
