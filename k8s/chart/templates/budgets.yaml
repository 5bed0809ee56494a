# How many pods a drained machine may evict at once. With one replica at a time, three voters keep a
# quorum of two, and five keep four. A replica that is not ready already counts as evicted.
{{- range $index, $service := list "replica" "gateway" }}
{{- if $index }}
---
{{- end }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "chatterbox.metadata" (list $ $service) | nindent 2 }}
spec:
  maxUnavailable: 1
  {{- if eq $service "gateway" }}
  # A gateway that is not ready serves nobody, whereas such a replica may still vote.
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels: {app.kubernetes.io/component: {{ $service }}}
{{- end }}
