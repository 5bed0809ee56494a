{{- if (.Values.archive).url }}
{{- $archive := .Values.archive }}
{{- $own := deepCopy .Values.backups }}
{{- $leaveLostNode := list }}
{{- range list "not-ready" "unreachable" }}
  {{- $leaveLostNode = append $leaveLostNode (dict "key" (print "node.kubernetes.io/" .) "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 5) }}
{{- end }}
{{- $_ := set $own "tolerations" (concat $leaveLostNode ($own.tolerations | default list)) }}
{{- $hasTls := include "chatterbox.hasTls" . -}}
# The archiver copies every change to the bucket. It is stateless, and two may run at once, so its
# tolerations move it off a lost node after 5 seconds instead of the default 5 minutes.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "chatterbox.metadata" (list . "archiver" "archiver") | nindent 2 }}
  annotations:
    chatterbox/shell-image: {{ quote $own.shellImage }}
spec:
  replicas: 1
  # If a new pod exits because of a wrong setting, the old pod keeps archiving.
  minReadySeconds: 10
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app.kubernetes.io/component: archiver}
  template:
    metadata:
      labels:
        {{- include "chatterbox.labels" "archiver" | nindent 8 }}
        {{- with $own.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        {{- /* The cluster autoscaler would otherwise keep the node because of the emptyDir. */}}
        {{- merge (dict) $own.podAnnotations (dict "cluster-autoscaler.kubernetes.io/safe-to-evict" "true") | toYaml | nindent 8 }}
    spec:
      {{- include "chatterbox.pod" (list . $own) | nindent 6 }}
      containers:
        - name: archiver
          command:
            - /usr/local/bin/chatterbox
            - archive
            - run
            - --membership=http://membership:1051
            - --work=/backup-work/archiver
          {{- include "chatterbox.container" (list . $own) | nindent 10 }}
          {{- with $own.s3.existingSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          env:
            {{- include "chatterbox.optionalEnv" (dict
              "CHATTERBOX_ARCHIVE_TO" $archive.url
              "CHATTERBOX_ARCHIVE_WINDOW" $archive.window
              "CHATTERBOX_ARCHIVE_SHORTEN_WINDOW" $archive.shortenWindow
              "CHATTERBOX_ARCHIVE_BASE_EVERY" $archive.baseEvery
              "CHATTERBOX_ARCHIVE_KEEP_MONTHLY" (toString $archive.keepMonthly | replace "<nil>" "")
              "CHATTERBOX_BACKUP_RECIPIENTS" (join "," $own.recipients)
              "CHATTERBOX_TLS" (and $hasTls "/tls/operator")
              "CHATTERBOX_LOG_FORMAT" .Values.log.format
              "RUST_LOG" .Values.log.level
              "AWS_ENDPOINT_URL" $own.s3.endpoint
              "AWS_REGION" $own.s3.region) | trim | nindent 12 }}
            {{- with $own.env }}{{ toYaml . | nindent 12 }}{{ end }}
          volumeMounts:
            - {name: backup-work, mountPath: /backup-work}
            {{- if $hasTls }}
            - {name: tls-operator, mountPath: /tls/operator, readOnly: true}
            {{- end }}
            {{- with $own.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        # Contains a copy of the database while the archiver makes a base backup.
        - name: backup-work
          emptyDir: {}
        {{- if $hasTls }}
        - name: tls-operator
          {{ include "chatterbox.certificate" (list . "operator") }}
        {{- end }}
        {{- with $own.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
