{{- $own := .Values.backups }}
{{- if and $own.enabled .Values.networkPolicy.enabled (or $own.s3.url $own.egress) -}}
# Lets a backup, and a restore, reach the bucket. A policy cannot name a host, only its port.
{{ include "chatterbox.policy" (list . "backup-bucket" "backup") }}
  policyTypes: [Egress]
  egress:
    {{- if $own.egress }}
    {{- toYaml $own.egress | nindent 4 }}
    {{- else }}
    - ports: [{protocol: TCP, port: {{ include "chatterbox.portOf" $own.s3.endpoint }}}]
    {{- end }}
{{- end }}
