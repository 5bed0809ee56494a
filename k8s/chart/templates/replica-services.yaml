{{- $port := dict "name" "grpc" "port" 1061 "targetPort" "grpc" }}
{{- /* `kubernetes.io/h2c` means HTTP/2 in plain text, which a service mesh would believe. */}}
{{- if not (include "chatterbox.hasTls" .) }}{{ $_ := set $port "appProtocol" "kubernetes.io/h2c" }}{{ end -}}
# The names of the replicas. The headless Service answers with the addresses of pods, and name servers
# keep such an answer for up to 30 s after a pod was replaced. So each replica is called by a Service
# of its own, whose address never changes. There are nine, so that scaling needs no further objects.
#
# All publish pods that are not ready: replicas connect to each other while they form the cluster or
# catch up, and people can read during an election.
apiVersion: v1
kind: Service
metadata:
  {{- include "chatterbox.metadata" (list . "replica" "replica") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/component: replica}
  ports:
    {{- list $port | toYaml | nindent 4 }}
{{- range $ordinal := until 9 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "chatterbox.metadata" (list $ (printf "replica-%d" $ordinal) "replica") | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-{{ $ordinal }}}
  ports:
    {{- list $port | toYaml | nindent 4 }}
{{- end }}
