{{/* What all pods and objects of the chart have in common. */}}

{{/* The name, namespace and labels of an object: (list $ NAME) or (list $ NAME COMPONENT). */}}
{{- define "chatterbox.metadata" -}}
name: {{ index . 1 }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  app.kubernetes.io/name: chatterbox
  {{- if eq (len .) 3 }}
  app.kubernetes.io/component: {{ last . }}
  {{- end }}
{{- end }}

{{/* The labels of the pods of a component. */}}
{{- define "chatterbox.labels" -}}
app.kubernetes.io/name: chatterbox
app.kubernetes.io/component: {{ . }}
{{- end }}

{{/* The labels and annotations of the pods of a service: (list $ SERVICE). */}}
{{- define "chatterbox.podMetadata" -}}
{{- $own := get (first .).Values (last .) -}}
labels:
  {{- include "chatterbox.labels" (last .) | nindent 2 }}
  {{- with $own.podLabels }}{{ toYaml . | nindent 2 }}{{ end }}
annotations:
  checksum/settings: {{ include "chatterbox.variables" . | sha256sum | quote }}
  {{- $scraped := dict "prometheus.io/scrape" "true" "prometheus.io/port" "1090" }}
  {{- merge (dict) $own.podAnnotations $scraped | toYaml | nindent 2 }}
{{- end }}

{{/* Where a pod may run, and as whom: (list $ ITS-VALUES). */}}
{{- define "chatterbox.pod" -}}
{{- $own := last . -}}
automountServiceAccountToken: {{ $own.callsKubernetes | default false }}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- if (first .).Values.fixedUser }}
  runAsUser: 65532
  runAsGroup: 65532
  # Makes disks writable and the files of Secrets readable.
  fsGroup: 65532
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with (first .).Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key := list "nodeSelector" "tolerations" "serviceAccountName" "priorityClassName" }}
{{- with get $own $key }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* The image, the resources and the limits of a container: (list $ ITS-VALUES). */}}
{{- define "chatterbox.container" -}}
{{- $image := (first .).Values.image -}}
image: {{ printf "%s:%s" $image.repository ($image.tag | default (first .).Chart.AppVersion) | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
resources:
  {{- toYaml (last .).resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The sources of the variables of a service: (list $ SERVICE). */}}
{{- define "chatterbox.envFrom" -}}
envFrom:
  - configMapRef: {name: {{ last . }}}
  {{- range (get (first .).Values (last .)).existingSecrets }}
  - secretRef: {name: {{ quote . }}}
  {{- end }}
{{- end }}

{{/* The spec of a claim, from the values under `storage`. */}}
{{- define "chatterbox.claim" -}}
accessModes: [{{ .accessMode }}]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end }}

{{/* Not empty if the services use TLS. */}}
{{- define "chatterbox.hasTls" -}}
{{ if ne .Values.tls.source "none" }}yes{{ end }}
{{- end }}

{{/* The source of a volume with the certificate of a role, which only the pod's group may read: (list $ ROLE). */}}
{{- define "chatterbox.certificate" -}}
{{- $tls := (first .).Values.tls -}}
{{- $name := eq $tls.source "existing" | ternary (get $tls.existingSecrets (last .)) (printf "%s-tls" (last .)) -}}
secret: {secretName: {{ quote $name }}, defaultMode: 288}
{{- end }}

{{/* The port in a URL, or that of its scheme. */}}
{{- define "chatterbox.portOf" -}}
{{- $named := regexFind ":[0-9]+$" (urlParse .).host | trimPrefix ":" -}}
{{ $named | default (hasPrefix "http:" . | ternary "80" "443") }}
{{- end }}
