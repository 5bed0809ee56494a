apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
spec:
  jobTemplate:
    spec:
      template:
        spec:
          containers:
            - name: keep
              envFrom:
                - secretRef: {name: backup-s3}
              env:
                - {name: CHATTERBOX_COPY_TO, value: "s3://chat-backups/chatterbox"}
                - {name: AWS_REGION, value: us-east-1}
                # - {name: AWS_ENDPOINT_URL, value: "https://s3.example.org"}
