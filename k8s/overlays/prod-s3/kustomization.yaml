# `prod` with encrypted backups and copies in S3-compatible storage. Fill in the placeholders of both components.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: chatterbox
resources: [../prod]
components: [../../components/backup-encryption, ../../components/backup-s3]
