# Refuses a `kubectl apply` that would remove voters, because the manifests still have the number from
# before `make k8s-scale`, or that would begin an update while a replica is not ready.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [policy.yaml]
