# Copies each backup of components/backup to S3-compatible storage. It needs components/backup-encryption.
# Set the bucket in cronjob.yaml, and create the Secret `backup-s3` with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. If the endpoint
# does not use port 443, also set its port in network.yaml.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [network.yaml]
patches:
  - path: cronjob.yaml
