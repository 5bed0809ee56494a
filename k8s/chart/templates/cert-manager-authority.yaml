{{- if eq .Values.tls.source "cert-manager" -}}
# A certificate authority for this cluster only. Its key stays in the Secret `authority-tls` of this
# namespace.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "chatterbox.metadata" (list . "itself") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "chatterbox.metadata" (list . "authority") | nindent 2 }}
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
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "chatterbox.metadata" (list . "authority") | nindent 2 }}
spec:
  ca: {secretName: authority-tls}
{{- end }}
