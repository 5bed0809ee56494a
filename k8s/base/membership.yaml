# Made from k8s/chart/templates/membership.yaml by k8s/render.sh.
# Registers replicas, forms the first configuration and has dead voters replaced. It never votes:
# while it is down the chat goes on, but no voter is replaced. One pod is enough. Its disk stores
# which addresses are drained; it learns the rest from the replicas.
apiVersion: v1
kind: Service
metadata:
  name: membership
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: membership
spec:
  selector: {app.kubernetes.io/component: membership}
  ports:
    - {name: grpc, port: 1051, targetPort: grpc, appProtocol: kubernetes.io/h2c}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: membership
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: membership
spec:
  serviceName: membership
  replicas: 1
  podManagementPolicy: OrderedReady
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: 0}
  selector:
    matchLabels: {app.kubernetes.io/component: membership}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: chatterbox
        app.kubernetes.io/component: membership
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
      terminationGracePeriodSeconds: 30
      containers:
        - name: membership
          command: [/usr/local/bin/chatterbox, membership]
          image: chatterbox
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 128Mi
            requests:
              cpu: 20m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          envFrom:
            - configMapRef: {name: membership}
          env:
            - {name: CHATTERBOX_MEMBERSHIP_ALLOW_PLAINTEXT, value: "true"}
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
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
  volumeClaimTemplates:
    # Kubernetes adds version and kind, and Argo CD would report that as a difference for ever.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
