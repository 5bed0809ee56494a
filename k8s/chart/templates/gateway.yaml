{{- $own := .Values.gateway }}
{{- $hasTls := include "chatterbox.hasTls" . }}
{{- $scheme := $own.settings.public_tls | empty | ternary "HTTP" "HTTPS" -}}
# The gateways are stateless and scale with the number of users.
apiVersion: v1
kind: Service
metadata:
  {{- include "chatterbox.metadata" (list . "gateway" "gateway") | nindent 2 }}
  {{- with $own.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $own.service.type }}
  {{- if ne $own.service.type "ClusterIP" }}
  # Limits apply per client address, which a detour through another machine would hide.
  externalTrafficPolicy: Local
  {{- end }}
  selector: {app.kubernetes.io/component: gateway}
  ports:
    - {name: http, port: {{ eq $scheme "HTTP" | ternary 80 443 }}, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "chatterbox.metadata" (list . "gateway" "gateway") | nindent 2 }}
spec:
  {{- if $own.autoscaler.enabled }}
  # The number of pods is set by the overlay or an autoscaler.
  {{- else }}
  replicas: {{ $own.replicas }}
  {{- end }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app.kubernetes.io/component: gateway}
  template:
    metadata:
      {{- include "chatterbox.podMetadata" (list . "gateway") | nindent 6 }}
    spec:
      {{- include "chatterbox.pod" (list . $own) | nindent 6 }}
      # 5 s until no new connections arrive, then `bye` to all browsers, spread over 3 s.
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/component: gateway}
          # Pods that an update is about to remove do not count.
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: gateway
          command: [/usr/local/bin/chatterbox, gateway]
          {{- include "chatterbox.container" (list . $own) | nindent 10 }}
          {{- include "chatterbox.envFrom" (list . "gateway") | nindent 10 }}
          env:
            - name: CHATTERBOX_GATEWAY_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: CHATTERBOX_GATEWAY_SCRATCH_DIR, value: /data}
            {{- if $hasTls }}
            - {name: CHATTERBOX_GATEWAY_TLS, value: /tls/own}
            {{- end }}
            {{- if include "chatterbox.trustsPods" . }}
            # The controller is a pod, and most pod networks are a /16. Whole private ranges would also
            # contain users, who could then forge their IP addresses.
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: CHATTERBOX_GATEWAY_TRUSTED_PROXIES, value: $(POD_IP)/16}
            {{- end }}
            {{- with (.Values.turn).existingSecret }}
            - name: CHATTERBOX_GATEWAY_TURN_SECRET
              valueFrom: {secretKeyRef: {name: {{ quote . }}, key: secret}}
            {{- end }}
            {{- with $own.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: http, containerPort: 1050}
            - {name: metrics, containerPort: 1090}
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready while it reaches a replica that serves reads.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: scratch, mountPath: /data}
            {{- if $hasTls }}
            - {name: tls, mountPath: /tls/own, readOnly: true}
            {{- end }}
            {{- with $own.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        # Has nothing but an export while the page imports it.
        - name: scratch
          emptyDir: {}
        {{- if $hasTls }}
        - name: tls
          {{ include "chatterbox.certificate" (list . "gateway") }}
        {{- end }}
        {{- with $own.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
