{{- if .Values.networkPolicy.enabled -}}
# Allows the connections shown in ARCHITECTURE.md and refuses all others, in both directions. This
# needs a network plugin that enforces policies. Kubelets always reach the probes.
{{ include "chatterbox.policy" (list . "nothing") }}
  policyTypes: [Ingress, Egress]
---
{{ include "chatterbox.policy" (list . "names") }}
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector: {}
          podSelector:
            matchLabels: {k8s-app: kube-dns}
        {{- with .Values.networkPolicy.nameServers }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
---
{{ include "chatterbox.policy" (list . "metrics") }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ quote .Values.monitoring.namespace }}}
      ports: [{protocol: TCP, port: metrics}]
---
{{ include "chatterbox.policy" (list . "gateway" "gateway") }}
  policyTypes: [Ingress, Egress]
  {{- /* Any pod could claim to be localhost, so a trial admits none. Policies do not apply to a port forward. */}}
  {{- if not (include "chatterbox.isTrial" .) }}
  ingress:
    # Users, through a load balancer or an ingress controller.
    - ports: [{protocol: TCP, port: http}]
  {{- end }}
  egress:
    {{- include "chatterbox.toServices" . | nindent 4 }}
    # Push services and mail servers, in the public internet only.
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except: [10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16]
        - ipBlock:
            cidr: 2000::/3
      ports:
        - {protocol: TCP, port: 443}
        - {protocol: TCP, port: 465}
        - {protocol: TCP, port: 587}
    {{- with .Values.gateway.egress }}{{ toYaml . | nindent 4 }}{{ end }}
---
{{ include "chatterbox.policy" (list . "replica" "replica") }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        {{ include "chatterbox.peer" "replica" }}
        {{ include "chatterbox.peer" "gateway" }}
        {{ include "chatterbox.peer" "membership" }}
      ports: [{protocol: TCP, port: 1061}]
  egress:
    {{- include "chatterbox.toServices" . | nindent 4 }}
    {{- if .Values.replica.egress }}
    {{- toYaml .Values.replica.egress | nindent 4 }}
    {{- else if .Values.replica.settings.file_storage }}
    # The bucket with the content of files.
    - ports: [{protocol: TCP, port: 443}]
    {{- end }}
---
{{ include "chatterbox.policy" (list . "membership" "membership") }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        {{ include "chatterbox.peer" "replica" }}
        {{ include "chatterbox.peer" "gateway" }}
      ports: [{protocol: TCP, port: 1051}]
  egress:
    - to:
        {{ include "chatterbox.peer" "replica" }}
      ports: [{protocol: TCP, port: 1061}]
    {{- with .Values.membership.egress }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
