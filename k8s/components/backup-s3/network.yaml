# Made from k8s/chart/templates/backup-bucket.yaml by k8s/render.sh.
# Lets a backup, and a restore, reach the bucket. A policy cannot name a host, only its port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: backup-bucket
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/component: backup}
  policyTypes: [Egress]
  egress:
    - ports: [{protocol: TCP, port: 443}]
