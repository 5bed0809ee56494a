{{- define "chatterbox.bindingJob" -}}
template:
  metadata:
    labels:
      {{- include "chatterbox.labels" "backup-claim" | nindent 6 }}
  spec:
    restartPolicy: OnFailure
    {{- include "chatterbox.pod" (list . .Values.backups) | nindent 4 }}
    containers:
      - name: bind
        command: [/usr/local/bin/chatterbox, --version]
        {{- include "chatterbox.container" (list . .Values.backups) | nindent 8 }}
        volumeMounts:
          - {name: backups, mountPath: /backups}
    volumes:
      - name: backups
        persistentVolumeClaim: {claimName: backups}
{{- end }}
{{- if and .Values.backups.enabled .Values.backups.bindAtOnce }}
{{- $job := include "chatterbox.bindingJob" . -}}
# Mounts the claim of the backups once, so that its disk is made. A Job cannot be changed, so each
# version of it has a name of its own.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "chatterbox.metadata" (list . (printf "backup-claim-%s" (sha256sum $job | trunc 8))) | nindent 2 }}
spec:
  {{- $job | nindent 2 }}
{{- end }}
