{{/* The head of a network policy for the pods of a component: (list $ NAME COMPONENT); for all: (list $ NAME). */}}
{{- define "chatterbox.policy" -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "chatterbox.metadata" (slice . 0 2) | nindent 2 }}
spec:
  {{- if eq (len .) 3 }}
  podSelector:
    matchLabels: {app.kubernetes.io/component: {{ last . }}}
  {{- else if (first .).Values.networkPolicy.wholeNamespace }}
  podSelector: {}
  {{- else }}
  podSelector:
    matchLabels: {app.kubernetes.io/name: chatterbox}
  {{- end }}
{{- end }}

{{/* A peer in a rule: the pods of a component. */}}
{{- define "chatterbox.peer" -}}
- podSelector: {matchLabels: {app.kubernetes.io/component: {{ . }}}}
{{- end }}

{{/* The egress rules of a client of the replicas and of membership. */}}
{{- define "chatterbox.toServices" -}}
- to:
    {{ include "chatterbox.peer" "replica" }}
  ports: [{protocol: TCP, port: 1061}]
- to:
    {{ include "chatterbox.peer" "membership" }}
  ports: [{protocol: TCP, port: 1051}]
{{- end }}
