# Size and class of the replicas' disks: block storage or local disks, never NFS or another network
# file system, on which SQLite cannot keep its write-ahead log. `make k8s-up` also applies later
# changes, and enlarges existing disks if their class allows it.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: replica
spec:
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        # With a CSI driver better [ReadWriteOncePod]: a second pod can then never mount the disk, not
        # even on the same machine. Static local volumes only have ReadWriteOnce.
        accessModes: [ReadWriteOnce]
        # storageClassName: fast
        resources:
          requests: {storage: 50Gi}
