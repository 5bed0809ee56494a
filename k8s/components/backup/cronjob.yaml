# Made from k8s/chart/templates/backup.yaml by k8s/render.sh.
# The nightly backup.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: backup
  annotations:
    # Our image has no shell, so k8s/cluster.sh lists, copies and moves backups with this one.
    chatterbox/shell-image: "busybox:1.37"
spec:
  schedule: "0 3 * * *"
  timeZone: "Etc/UTC"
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
            app.kubernetes.io/name: chatterbox
            app.kubernetes.io/component: backup
        spec:
          restartPolicy: Never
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
          containers:
            # Overlays find KEEP by this name in their patches, so it must stay.
            - name: keep
              command:
                - /usr/local/bin/chatterbox
                - backup
                - --membership=http://membership:1051
                - --into=/backups
                - --keep=$(KEEP)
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
              env:
                - {name: KEEP, value: "7"}
                # The network policies of other machines learn of a new pod only after some seconds.
                - {name: CHATTERBOX_BACKUP_WAIT, value: "120"}
              volumeMounts:
                - {name: backups, mountPath: /backups}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: backups}
