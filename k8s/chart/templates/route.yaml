{{- if .Values.httpRoute.enabled -}}
# Publishes the page through a Gateway of the Gateway API, which holds the certificate of the host.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "chatterbox.metadata" (list . "gateway") | nindent 2 }}
spec:
  # The Gateway of your cluster. Its listener must allow routes from this namespace.
  parentRefs:
    {{- toYaml .Values.httpRoute.parentRefs | nindent 4 }}
  hostnames: [{{ quote .Values.httpRoute.host }}]
  rules:
    - backendRefs:
        - {name: gateway, port: {{ .Values.gateway.settings.public_tls | empty | ternary 80 443 }}}
      # No limit, because a WebSocket counts as one request that lasts for hours. The limit for idle
      # connections is a setting of the controller; it should be an hour.
      timeouts: {request: 0s}
{{- end }}
