apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: membership
spec:
  template:
    spec:
      containers:
        - name: membership
          env:
            - {name: CHATTERBOX_MEMBERSHIP_TLS, value: /tls/own}
            - {name: CHATTERBOX_MEMBERSHIP_ALLOW_PLAINTEXT, $patch: delete}
            # For the readiness probe, and for operators who call chatterbox in this pod (`kubectl
            # exec`): an operator's certificate permits more than that of the service.
            - {name: CHATTERBOX_TLS, value: /tls/operator}
          volumeMounts:
            - {name: tls, mountPath: /tls/own, readOnly: true}
            - {name: tls-operator, mountPath: /tls/operator, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: membership-tls, defaultMode: 0440}
        - name: tls-operator
          secret: {secretName: operator-tls, defaultMode: 0440}
