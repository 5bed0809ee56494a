{{- if .Values.backups.enabled -}}
# The disk of the nightly backups.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "chatterbox.metadata" (list . "backups") | nindent 2 }}
  annotations:
    # `helm uninstall` leaves it, like the disks of the replicas.
    helm.sh/resource-policy: keep
spec:
  {{- include "chatterbox.claim" .Values.backups.storage | nindent 2 }}
{{- end }}
