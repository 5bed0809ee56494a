# What this overlay adds to ../prod/values.yaml, as values of the chart.
backups:
  recipients: [age1xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx]
  s3: {url: "s3://chat-backups/chatterbox", region: us-east-1, existingSecret: backup-s3}
