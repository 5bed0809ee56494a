# Backs up the chat every night into a claim of its own, and keeps the last seven. That protects
# against faults and mistakes, but not against the loss of the cluster: components/backup-s3 copies them
# to another place.
#
# Set here in a patch, if the defaults do not fit: the schedule, KEEP and the size of the claim, which
# holds one more backup than are kept. Each is as large as the state of a replica.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - claim.yaml
  - cronjob.yaml
  - network.yaml
configurations: [images.yaml]
