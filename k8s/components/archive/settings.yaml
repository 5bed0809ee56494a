apiVersion: apps/v1
kind: Deployment
metadata:
  name: archiver
spec:
  template:
    spec:
      containers:
        - name: archiver
          env:
            - {name: CHATTERBOX_ARCHIVE_TO, value: "s3://chat-backups/archive"}
            # - {name: CHATTERBOX_ARCHIVE_WINDOW, value: 14d}
            # - {name: CHATTERBOX_ARCHIVE_KEEP_MONTHLY, value: "3"}
            - {name: AWS_REGION, value: us-east-1}
            # - {name: AWS_ENDPOINT_URL, value: "https://s3.example.org"}
