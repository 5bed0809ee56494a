# Made from k8s/chart/templates/route.yaml by k8s/render.sh.
# Publishes the page through a Gateway of the Gateway API, which holds the certificate of the host.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: gateway
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  # The Gateway of your cluster. Its listener must allow routes from this namespace.
  parentRefs:
    - name: public
      namespace: gateways
  hostnames: ["chat.example.org"]
  rules:
    - backendRefs:
        - {name: gateway, port: 80}
      # No limit, because a WebSocket counts as one request that lasts for hours. The limit for idle
      # connections is a setting of the controller; it should be an hour.
      timeouts: {request: 0s}
