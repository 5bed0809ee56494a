{{/* The environment variables of a service as YAML: (list $ SERVICE). */}}
{{- define "chatterbox.variables" -}}
{{- $service := last . -}}
{{- $values := (first .).Values -}}
{{- $own := get $values $service -}}

{{- $settings := dict "metrics" "0.0.0.0:1090" -}}
{{- if eq $service "gateway" -}}
  {{- $_ := set $settings "listen" "0.0.0.0:1050" -}}
  {{- $_ = set $settings "membership" "http://membership:1051" -}}
  {{- $_ = set $settings "replicas" "replica-0:1061,replica-1:1061,replica-2:1061" -}}
  {{- $_ = set $settings "public_url" (include "chatterbox.publicUrl" (first .)) -}}
  {{- $_ = set $settings "turn_urls" (($values.turn).urls | default list) -}}
{{- else if eq $service "replica" -}}
  {{- $_ := set $settings "listen" "0.0.0.0:1061" -}}
  {{- $_ = set $settings "data" "/data/replica" -}}
  {{- $_ = set $settings "stop_wait_seconds" 60 -}}
  {{- $_ = set $settings "membership" "http://membership:1051" -}}
  {{- $_ = set $settings "cluster" "chatterbox" -}}
{{- else -}}
  {{- $_ := set $settings "listen" "0.0.0.0:1051" -}}
  {{- $_ = set $settings "data" "/data/membership" -}}
  {{- $_ = set $settings "cluster" "chatterbox" -}}
  {{- $_ = set $settings "replicas" 3 -}}
  {{- $_ = set $settings "voters_auto" true -}}
  {{- $_ = set $settings "replace_after_ms" 60000 -}}
  {{- $_ = set $settings "leader_zone" ($values.leaderZone | default "") -}}
{{- end -}}
{{- range $name, $value := $own.settings }}{{ $_ := set $settings $name $value }}{{ end -}}

{{- $variables := dict "RUST_LOG" $values.log.level "CHATTERBOX_LOG_FORMAT" $values.log.format -}}
{{- range $name, $value := $settings -}}
  {{- /* JSON, because a template would print a large number as 1e+06. */ -}}
  {{- $text := toJson $value -}}
  {{- if kindIs "string" $value }}{{ $text = $value }}{{ end -}}
  {{- if kindIs "slice" $value }}{{ $text = join "," $value }}{{ end -}}
  {{- if $text }}{{ $_ := set $variables (printf "CHATTERBOX_%s_%s" $service $name | upper) $text }}{{ end -}}
{{- end -}}
{{- with $values.traces.endpoint -}}
  {{- $_ := set $variables "OTEL_EXPORTER_OTLP_ENDPOINT" . -}}
  {{- /* Gateways choose the traced messages, and the other services follow. */ -}}
  {{- if eq $service "gateway" -}}
    {{- $_ = set $variables "OTEL_TRACES_SAMPLER" "parentbased_traceidratio" -}}
    {{- $_ = set $variables "OTEL_TRACES_SAMPLER_ARG" (toJson $values.traces.ratio) -}}
  {{- end -}}
{{- end -}}
{{- range $name, $text := $variables }}
{{ $name }}: {{ toJson $text }}
{{- end }}
{{- end }}

{{/* The address of the page, if an Ingress or an HTTPRoute publishes it. */}}
{{- define "chatterbox.publicUrl" -}}
{{- if .Values.ingress.enabled -}}
https://{{ .Values.ingress.host }}/
{{- else if .Values.httpRoute.enabled -}}
https://{{ .Values.httpRoute.host }}/
{{- end -}}
{{- end }}

{{/* Not empty if the gateways are a trial, by a setting or by a variable. */}}
{{- define "chatterbox.isTrial" -}}
{{- if .Values.gateway.settings.trial }}yes{{ end -}}
{{- range .Values.gateway.env -}}
  {{- if and (has .name (list "CHATTERBOX_TRIAL" "CHATTERBOX_GATEWAY_TRIAL")) (not (has .value (list "0" "false"))) }}yes{{ end -}}
{{- end -}}
{{- end }}

{{/* Not empty if users arrive only through a controller, and the operator has not listed any proxies. */}}
{{- define "chatterbox.trustsPods" -}}
{{- $own := .Values.gateway -}}
{{- $isListed := hasKey $own.settings "trusted_proxies" -}}
{{- range $own.env }}{{ if eq .name "CHATTERBOX_GATEWAY_TRUSTED_PROXIES" }}{{ $isListed = true }}{{ end }}{{ end -}}
{{- if and (include "chatterbox.publicUrl" .) (eq $own.service.type "ClusterIP") (not $isListed) }}yes{{ end -}}
{{- end }}
