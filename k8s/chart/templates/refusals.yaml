{{- /* Refuses values that are valid one by one, but would not work together or with the running cluster. */ -}}
{{- if and .Values.ingress.enabled .Values.httpRoute.enabled }}
  {{- fail "ingress.enabled and httpRoute.enabled are both set; choose one of them" }}
{{- end }}
{{- if and (include "chatterbox.isTrial" .) (or (include "chatterbox.publicUrl" .) (ne .Values.gateway.service.type "ClusterIP")) }}
  {{- fail "a trial would let strangers sign up through the Ingress, HTTPRoute, NodePort or LoadBalancer. Set gateway.settings.trial=false, and remove any trial variable from gateway.env" }}
{{- end }}
{{- if and .Values.backups.s3.url (not .Values.backups.enabled) }}
  {{- fail "backups.s3.url is set, but backups.enabled is false, so nothing would be copied; change one of them" }}
{{- end }}
{{- if and .Values.backups.s3.url (not .Values.backups.recipients) (not .Values.backups.s3.unencrypted) }}
  {{- fail "backups.s3.url would get all messages unencrypted. Create a key with chatterbox backup keygen and list its public key in backups.recipients, or set backups.s3.unencrypted=true" }}
{{- end }}
{{- if and (.Values.archive).url (not .Values.backups.recipients) }}
  {{- fail "archive.url is set, but backups.recipients is empty. An archive is always encrypted: create a key with chatterbox backup keygen, and list its public key there" }}
{{- end }}
{{- range (.Values.turn).urls }}
  {{- if and (hasPrefix "turn" .) (not $.Values.turn.existingSecret) }}
    {{- fail "turn.urls has a TURN server, but turn.existingSecret is empty. Name a Secret whose key `secret` has coturn's static-auth-secret" }}
  {{- end }}
{{- end }}
{{- with .Values.gateway.autoscaler }}
  {{- if and .enabled (gt (int .min) (int .max)) }}
    {{- fail "gateway.autoscaler.min is larger than gateway.autoscaler.max; change one of them" }}
  {{- end }}
{{- end }}
{{- /* Kubernetes would create the missing volumes, and the replicas would form a new, empty cluster. */ -}}
{{- if and .Release.IsInstall (not .Values.startEmpty) }}
  {{- $hasData := false }}
  {{- range until 8 }}
    {{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-replica-%d" .) }}{{ $hasData = true }}{{ end }}
  {{- end }}
  {{- range list "backups" "data-membership-0" }}
    {{- if and (not $hasData) (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace .) }}
      {{- fail (printf "the namespace has the volume %s of an earlier installation, but no volume of a replica. To start an empty cluster, for example to restore a backup into it, delete the PersistentVolumeClaim data-membership-0 if it exists, and add --set startEmpty=true" .) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- /* A replica with TLS cannot talk to one without, so the first replaced pod would never be ready. */ -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace "replica" }}
  {{- $hasTls := toJson .spec.template.spec.containers | contains "\"CHATTERBOX_REPLICA_TLS\"" }}
  {{- if and .spec.replicas (ne $hasTls (include "chatterbox.hasTls" $ | empty | not)) }}
    {{- fail (printf "tls.source=%s would turn TLS on or off in a running cluster. Stop all services first with helm uninstall %s --namespace %s --wait, then install again. Your data is kept." $.Values.tls.source $.Release.Name $.Release.Namespace) }}
  {{- end }}
{{- end }}
