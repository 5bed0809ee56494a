# For a trial on one machine: the local image (`make images`) and small requests. Users sign up
# without a link, and can connect only through a port forward.
#
#   kubectl apply -k k8s/overlays/dev
#   kubectl -n chatterbox port-forward service/gateway 1050:80
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base]
images:
  - {name: chatterbox, newName: chatterbox, newTag: local}
replicas:
  - {name: gateway, count: 2}
patches:
  # Any pod could claim to be localhost. Policies do not apply to a port forward.
  - target: {kind: NetworkPolicy, name: gateway}
    patch: |-
      - {op: remove, path: /spec/ingress}
  - target: {kind: StatefulSet, name: replica}
    patch: |-
      - {op: replace, path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage, value: 1Gi}
      - {op: replace, path: /spec/template/spec/containers/0/resources/requests, value: {cpu: 50m, memory: 64Mi}}
configMapGenerator:
  - name: gateway
    behavior: merge
    literals: [CHATTERBOX_GATEWAY_TRIAL=true]
  # Replaces a dead voter after 15 s, so that the replacement can be watched.
  - name: membership
    behavior: merge
    literals: [CHATTERBOX_MEMBERSHIP_REPLACE_AFTER_MS=15000]
