# Made from k8s/chart/templates/cert-manager-authority.yaml by k8s/render.sh.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: authority
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  isCA: true
  commonName: Chatterbox
  secretName: authority-tls
  duration: 87600h
  renewBefore: 8760h
  # With a new key, services renewed before and after the change would refuse each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {kind: Issuer, name: itself}
---
# A certificate authority for this cluster only. Its key stays in the Secret `authority-tls` of this
# namespace.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: itself
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: authority
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  ca: {secretName: authority-tls}
