# Made from k8s/chart/templates/backup-claim.yaml by k8s/render.sh.
# The disk of the nightly backups.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
  labels:
    app.kubernetes.io/name: chatterbox
  annotations:
    # Helm, Argo CD and Flux never delete it, like the disks of the replicas.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 50Gi}
