apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
spec:
  template:
    spec:
      containers:
        - name: gateway
          env:
            - {name: CHATTERBOX_GATEWAY_TLS, value: /tls/own}
          volumeMounts:
            - {name: tls, mountPath: /tls/own, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: gateway-tls, defaultMode: 0440}
