# Made from k8s/chart/templates/replica.yaml by k8s/render.sh.
# The replicas of the log. The first three form the cluster. Further ones are standbys, which begin
# to vote once there are enough for two more voters (docs/operate/run.md).
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: replica
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  serviceName: replica
  replicas: 3
  # Starts all pods at once: no replica is ready before a majority runs, so an ordered start would
  # never finish, neither the first time nor after a power failure.
  podManagementPolicy: Parallel
  # Kubernetes replaces one pod after the other, each when the one before is ready. Without
  # `partition`, a pod that is deleted meanwhile could come back with the old template.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: 0}
  # Gives the gateways time to connect to a new pod before the next one stops. Older versions of
  # Kubernetes ignore this for parallel pods (kubernetes/kubernetes#119234).
  minReadySeconds: 5
  # Commands that delete or scale pods never delete a disk.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {app.kubernetes.io/component: replica}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: chatterbox
        app.kubernetes.io/component: replica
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
      # A voter waits for stop_wait_seconds while the quorum depends on it. Then a leader transfers
      # leadership, and every replica closes its files.
      terminationGracePeriodSeconds: 75
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/component: replica}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/component: replica}
      containers:
        - name: replica
          command: [/usr/local/bin/chatterbox, replica]
          image: chatterbox
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 200m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          envFrom:
            - configMapRef: {name: replica}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # The Service of this pod, whose address stays when the pod gets another one.
            - name: CHATTERBOX_REPLICA_ADVERTISE
              value: $(POD_NAME):1061
            # Kubernetes 1.35 and later copy this label from the node. Without it the value is empty.
            - name: CHATTERBOX_REPLICA_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - {name: CHATTERBOX_REPLICA_ALLOW_PLAINTEXT, value: "true"}
          ports:
            - {name: grpc, containerPort: 1061}
            - {name: metrics, containerPort: 1090}
          # Checks only that the process answers, which it also does while it recovers a large
          # state. This needs no certificate: an expired one must not restart the pod. A tcpSocket
          # probe would not work, because the kernel accepts connections for a process that hangs.
          startupProbe:
            exec: &alive
              command: [/usr/local/bin/chatterbox, health, --alive, "grpc://127.0.0.1:1061"]
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 150
          # Restarts only a process that does not answer. A replica that lags, waits for its disk or
          # is in quarantine reports the reason in `chatterbox status`, and a restart would not help
          # it.
          livenessProbe:
            exec: *alive
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 15
          # Ready while it votes, hears a leader and is not far behind; a standby while no voter is
          # missing. Updates and drains wait for this. One failure may be just an election.
          readinessProbe:
            exec:
              command: [/usr/local/bin/chatterbox, health, "grpc://127.0.0.1:1061/chatterbox.v1.Chat"]
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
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
          requests: {storage: 10Gi}
