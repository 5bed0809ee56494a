# Made from k8s/chart/templates/gateway.yaml by k8s/render.sh.
# The gateways are stateless and scale with the number of users.
apiVersion: v1
kind: Service
metadata:
  name: gateway
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: gateway
spec:
  type: ClusterIP
  selector: {app.kubernetes.io/component: gateway}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: gateway
spec:
  # The number of pods is set by the overlay or an autoscaler.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app.kubernetes.io/component: gateway}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: chatterbox
        app.kubernetes.io/component: gateway
      annotations:
        prometheus.io/port: "1090"
        prometheus.io/scrape: "true"
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        # Makes disks writable and the files of Secrets readable.
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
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
          image: chatterbox
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          envFrom:
            - configMapRef: {name: gateway}
          env:
            - name: CHATTERBOX_GATEWAY_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: CHATTERBOX_GATEWAY_SCRATCH_DIR, value: /data}
          ports:
            - {name: http, containerPort: 1050}
            - {name: metrics, containerPort: 1090}
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTP}
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready while it reaches a replica that serves reads.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTP}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: scratch, mountPath: /data}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        # Has nothing but an export while the page imports it.
        - name: scratch
          emptyDir: {}
