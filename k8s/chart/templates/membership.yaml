{{- $own := .Values.membership }}
{{- $hasTls := include "chatterbox.hasTls" . -}}
# Registers replicas, forms the first configuration and has dead voters replaced. It never votes:
# while it is down the chat goes on, but no voter is replaced. One pod is enough. Its disk stores
# which addresses are drained; it learns the rest from the replicas.
apiVersion: v1
kind: Service
metadata:
  {{- include "chatterbox.metadata" (list . "membership" "membership") | nindent 2 }}
spec:
  selector: {app.kubernetes.io/component: membership}
  ports:
    - {name: grpc, port: 1051, targetPort: grpc{{ if not $hasTls }}, appProtocol: kubernetes.io/h2c{{ end }}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "chatterbox.metadata" (list . "membership" "membership") | nindent 2 }}
spec:
  serviceName: membership
  replicas: 1
  podManagementPolicy: {{ $own.podManagementPolicy }}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: 0}
  selector:
    matchLabels: {app.kubernetes.io/component: membership}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  template:
    metadata:
      {{- include "chatterbox.podMetadata" (list . "membership") | nindent 6 }}
    spec:
      {{- include "chatterbox.pod" (list . $own) | nindent 6 }}
      terminationGracePeriodSeconds: 30
      containers:
        - name: membership
          command: [/usr/local/bin/chatterbox, membership]
          {{- include "chatterbox.container" (list . $own) | nindent 10 }}
          {{- include "chatterbox.envFrom" (list . "membership") | nindent 10 }}
          env:
            {{- if $hasTls }}
            - {name: CHATTERBOX_MEMBERSHIP_TLS, value: /tls/own}
            # For the readiness probe, and for operators who call chatterbox in this pod.
            - {name: CHATTERBOX_TLS, value: /tls/operator}
            {{- else }}
            - {name: CHATTERBOX_MEMBERSHIP_ALLOW_PLAINTEXT, value: "true"}
            {{- end }}
            {{- with $own.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: grpc, containerPort: 1051}
            - {name: metrics, containerPort: 1090}
          # Checks only that the process answers. An expired certificate must not restart the pod.
          startupProbe:
            exec: &alive
              command: [/usr/local/bin/chatterbox, health, --alive, "grpc://127.0.0.1:1051"]
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 60
          readinessProbe:
            exec:
              command: [/usr/local/bin/chatterbox, health, "grpc://127.0.0.1:1051"]
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            exec: *alive
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if $hasTls }}
            - {name: tls, mountPath: /tls/own, readOnly: true}
            - {name: tls-operator, mountPath: /tls/operator, readOnly: true}
            {{- end }}
            {{- with $own.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        {{- if $hasTls }}
        - name: tls
          {{ include "chatterbox.certificate" (list . "membership") }}
        - name: tls-operator
          {{ include "chatterbox.certificate" (list . "operator") }}
        {{- end }}
        {{- with $own.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    # Kubernetes adds version and kind, and Argo CD would report that as a difference for ever.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        {{- include "chatterbox.claim" $own.storage | nindent 8 }}
