# Made from k8s/chart/templates/cert-manager-certificates.yaml by k8s/render.sh.
# One certificate per role. Services are servers and clients of each other, operators only clients.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: replica
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  secretName: replica-tls
  uris: ["spiffe://chatterbox/chatterbox/replica"]
  usages: [digital signature, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {kind: Issuer, name: authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: membership
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  secretName: membership-tls
  uris: ["spiffe://chatterbox/chatterbox/membership"]
  usages: [digital signature, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {kind: Issuer, name: authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: gateway
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  secretName: gateway-tls
  uris: ["spiffe://chatterbox/chatterbox/gateway"]
  usages: [digital signature, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {kind: Issuer, name: authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: operator
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  secretName: operator-tls
  uris: ["spiffe://chatterbox/chatterbox/operator"]
  usages: [digital signature, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {kind: Issuer, name: authority}
