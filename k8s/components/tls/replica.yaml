apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: replica
spec:
  template:
    spec:
      containers:
        - name: replica
          env:
            - {name: CHATTERBOX_REPLICA_TLS, value: /tls/own}
            - {name: CHATTERBOX_REPLICA_ALLOW_PLAINTEXT, $patch: delete}
            # For the readiness probe.
            - {name: CHATTERBOX_TLS, value: /tls/own}
          volumeMounts:
            - {name: tls, mountPath: /tls/own, readOnly: true}
      volumes:
        - name: tls
          # Readable by the group of the pod only.
          secret: {secretName: replica-tls, defaultMode: 0440}
