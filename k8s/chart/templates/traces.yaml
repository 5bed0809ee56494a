{{- if and .Values.traces.endpoint .Values.networkPolicy.enabled -}}
# Lets all services reach the collector of traces.
{{ include "chatterbox.policy" (list . "traces") }}
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ quote .Values.monitoring.namespace }}}
      ports: [{protocol: TCP, port: {{ include "chatterbox.portOf" .Values.traces.endpoint }}}]
{{- end }}
