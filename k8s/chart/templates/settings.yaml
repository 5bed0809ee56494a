{{- range $service := list "membership" "replica" "gateway" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "chatterbox.metadata" (list $ $service) | nindent 2 }}
data:
  {{- include "chatterbox.variables" (list $ $service) | trim | nindent 2 }}
{{- end }}
