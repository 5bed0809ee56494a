{{- if .Values.monitoring.prometheusRule }}
{{- $here := printf "namespace=%q" .Release.Namespace }}
{{- $groups := concat (.Files.Get "files/alerts.yml" | fromYaml).groups (.Files.Get "files/pod-alerts.yml" | fromYaml).groups }}
{{- /* One Prometheus may see several chats, and other jobs that are called `gateway`. */}}
{{- $metric := "\\b(up|chatterbox_[a-z_]+|kube_[a-z_]+)\\b" }}
{{- range $groups }}
  {{- range .rules }}
    {{- $scoped := regexReplaceAll $metric .expr (printf "${1}{%s}" $here) | replace "}{" "," }}
    {{- $_ := set . "expr" $scoped }}
    {{- $_ = set .labels "namespace" $.Release.Namespace }}
  {{- end }}
{{- end -}}
# The alerts of docker/observe and those about pods, for the metrics of this namespace.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "chatterbox.metadata" (list . "chatterbox") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
