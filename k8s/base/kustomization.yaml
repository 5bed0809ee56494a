# Everything that a cluster runs. An overlay adds the image and the sizes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: chatterbox
labels:
  - pairs:
      app.kubernetes.io/name: chatterbox
    # Labels templates but no selectors: the selector in the network policy for DNS matches the
    # cluster's name server, not our pods.
    includeTemplates: true
resources:
  - namespace.yaml
  - membership.yaml
  - replica.yaml
  - replica-services.yaml
  - gateway.yaml
  - budgets.yaml
  - network.yaml
# The settings of each program, with the names that `--help` shows. A change renames the ConfigMap
# and thereby restarts the pods that use it.
configMapGenerator:
  - name: membership
    envs: [membership.env]
  - name: replica
    envs: [replica.env]
  - name: gateway
    envs: [gateway.env]
