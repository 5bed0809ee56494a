# `prod` with copies of the backups in S3-compatible storage.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: chatterbox
resources: [../prod]
components: [../../components/backup-s3]
