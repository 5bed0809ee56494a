{{- if .Values.backups.enabled }}
{{- $own := .Values.backups }}
{{- $hasTls := include "chatterbox.hasTls" . -}}
# The nightly backup.
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "chatterbox.metadata" (list . "backup" "backup") | nindent 2 }}
  annotations:
    # Our image has no shell, so k8s/cluster.sh lists, copies and moves backups with this one.
    chatterbox/shell-image: {{ quote $own.shellImage }}
spec:
  schedule: {{ quote $own.schedule }}
  timeZone: {{ quote $own.timeZone }}
  concurrencyPolicy: Forbid
  # A backup that was missed, for example because the cluster was off, is made within six hours.
  startingDeadlineSeconds: 21600
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      # There is no deadline, because a backup grows with the data. It fails if a replica or the bucket is silent.
      backoffLimit: 2
      template:
        metadata:
          labels:
            {{- include "chatterbox.labels" "backup" | nindent 12 }}
            {{- with $own.podLabels }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with $own.podAnnotations }}
          annotations:
            {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: Never
          {{- include "chatterbox.pod" (list . $own) | nindent 10 }}
          containers:
            # Overlays find KEEP by this name in their patches, so it must stay.
            - name: keep
              command:
                - /usr/local/bin/chatterbox
                - backup
                - --membership=http://membership:1051
                - --into=/backups
                - --keep=$(KEEP)
              {{- include "chatterbox.container" (list . $own) | nindent 14 }}
              {{- with and $own.s3.url $own.s3.existingSecret }}
              envFrom:
                - secretRef: {name: {{ quote . }}}
              {{- end }}
              env:
                - {name: KEEP, value: {{ toJson $own.keep | quote }}}
                # The network policies of other machines learn of a new pod only after some seconds.
                - {name: CHATTERBOX_BACKUP_WAIT, value: "120"}
                {{- if $hasTls }}
                - {name: CHATTERBOX_TLS, value: /tls/operator}
                {{- end }}
                {{- if $own.s3.url }}
                {{- include "chatterbox.optionalEnv" (dict "CHATTERBOX_COPY_TO" $own.s3.url "AWS_ENDPOINT_URL" $own.s3.endpoint "AWS_REGION" $own.s3.region) | trim | nindent 16 }}
                {{- end }}
                {{- if $own.s3.unencrypted }}
                - {name: CHATTERBOX_COPY_UNENCRYPTED, value: "true"}
                {{- end }}
                {{- with $own.recipients }}
                - {name: CHATTERBOX_BACKUP_RECIPIENTS, value: {{ join "," . | quote }}}
                - {name: TMPDIR, value: /backup-work}
                {{- end }}
                {{- with $own.env }}{{ toYaml . | nindent 16 }}{{ end }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                {{- if $own.recipients }}
                - {name: backup-work, mountPath: /backup-work}
                {{- end }}
                {{- if $hasTls }}
                - {name: tls-operator, mountPath: /tls/operator, readOnly: true}
                {{- end }}
                {{- with $own.volumeMounts }}{{ toYaml . | nindent 16 }}{{ end }}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: backups}
            {{- if $own.recipients }}
            # Keeps the unencrypted database off the backups volume.
            - name: backup-work
              emptyDir: {}
            {{- end }}
            {{- if $hasTls }}
            - name: tls-operator
              {{ include "chatterbox.certificate" (list . "operator") }}
            {{- end }}
            {{- with $own.volumes }}{{ toYaml . | nindent 12 }}{{ end }}
{{- end }}
