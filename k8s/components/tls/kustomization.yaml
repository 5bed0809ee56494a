# TLS 1.3 between all services, each with a certificate of its role. The Secrets come from either
#
#   AUTHORITY=DIR k8s/cluster.sh certificates    a local authority in that directory; or
#   components/cert-manager                      cert-manager, which renews them automatically
#
# A renewed Secret reaches the pods within two minutes, and the services load it without a restart.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: replica.yaml
  - path: membership.yaml
  - path: gateway.yaml
  # For components/backup, which must stand above this component.
  - target: {kind: CronJob, name: backup}
    patch: |-
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/env/-
        value: {name: CHATTERBOX_TLS, value: /tls/operator}
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts/-
        value: {name: tls-operator, mountPath: /tls/operator, readOnly: true}
      - op: add
        path: /spec/jobTemplate/spec/template/spec/volumes/-
        value: {name: tls-operator, secret: {secretName: operator-tls, defaultMode: 0440}}
  # `kubernetes.io/h2c` means HTTP/2 in plain text, which a service mesh would believe.
  - target: {kind: Service, name: replica|replica-.|membership}
    patch: |-
      - {op: remove, path: /spec/ports/0/appProtocol}
