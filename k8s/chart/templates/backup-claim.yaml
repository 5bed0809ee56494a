{{- if .Values.backups.enabled -}}
# The disk of the nightly backups.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "chatterbox.metadata" (list . "backups") | nindent 2 }}
  annotations:
    # Helm, Argo CD and Flux never delete it, like the disks of the replicas.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  {{- include "chatterbox.claim" .Values.backups.storage | nindent 2 }}
{{- end }}
