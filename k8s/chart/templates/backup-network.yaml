{{- if and .Values.backups.enabled .Values.networkPolicy.enabled -}}
# A backup asks the replicas and membership like an operator.
{{ include "chatterbox.policy" (list . "backup" "backup") }}
  policyTypes: [Egress]
  egress:
    {{- include "chatterbox.toServices" . | nindent 4 }}
{{- range $service, $port := dict "replica" 1061 "membership" 1051 }}
---
{{ include "chatterbox.policy" (list $ (printf "backup-%s" $service) $service) }}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{ include "chatterbox.peer" "backup" }}
      ports: [{protocol: TCP, port: {{ $port }}}]
{{- end }}
{{- end }}
