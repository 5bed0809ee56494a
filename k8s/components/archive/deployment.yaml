# Made from k8s/chart/templates/archiver.yaml by k8s/render.sh.
# The archiver copies every change to the bucket. It is stateless, and two may run at once, so its
# tolerations move it off a lost node after 5 seconds instead of the default 5 minutes.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: archiver
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: archiver
  annotations:
    chatterbox/shell-image: "busybox:1.37"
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
        app.kubernetes.io/name: chatterbox
        app.kubernetes.io/component: archiver
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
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
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 5
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 5
      containers:
        - name: archiver
          command:
            - /usr/local/bin/chatterbox
            - archive
            - run
            - --membership=http://membership:1051
            - --work=/backup-work/archiver
          image: chatterbox
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          envFrom:
            - secretRef: {name: "backup-s3"}
          env:
            - {name: AWS_REGION, value: "us-east-1"}
            - {name: CHATTERBOX_ARCHIVE_TO, value: "s3://chat-backups/archive"}
            - {name: CHATTERBOX_BACKUP_RECIPIENTS, value: "age1xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"}
            - {name: CHATTERBOX_LOG_FORMAT, value: "json"}
            - {name: CHATTERBOX_TLS, value: "/tls/operator"}
            - {name: RUST_LOG, value: "info"}
          volumeMounts:
            - {name: backup-work, mountPath: /backup-work}
            - {name: tls-operator, mountPath: /tls/operator, readOnly: true}
      volumes:
        # Contains a copy of the database while the archiver makes a base backup.
        - name: backup-work
          emptyDir: {}
        - name: tls-operator
          secret: {secretName: "operator-tls", defaultMode: 288}
