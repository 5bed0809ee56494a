{{- if eq .Values.tls.source "cert-manager" -}}
# One certificate per role. Services are servers and clients of each other, operators only clients.
{{- range $index, $role := list "replica" "membership" "gateway" "operator" }}
{{- if $index }}
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "chatterbox.metadata" (list $ $role) | nindent 2 }}
spec:
  secretName: {{ $role }}-tls
  uris: ["spiffe://chatterbox/chatterbox/{{ $role }}"]
  usages: [digital signature, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {kind: Issuer, name: authority}
{{- end }}
{{- end }}
