# The production overlay. Before the first `make k8s-up OVERLAY=prod` set:
#
# - the image: run `make images`, push the image to your registry, and enter its name and tag below;
# - the host name, the TLS Secret and the Ingress class: edit ingress.yaml, or use the overlay
#   `prod-gateway-api` and set components/gateway-api/route.yaml;
# - the certificates of the services: `AUTHORITY=~/chatterbox-authority k8s/cluster.sh certificates`,
#   or use the overlay `prod-cert-manager` instead of this one;
# - the pod network, at the end of this file: without it all users behind the ingress controller
#   share the limits of one IP address (docs/operate/kubernetes.md, "Client IP addresses");
# - the storage class, in storage.yaml: block storage that survives its machine, or local disks.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: chatterbox
resources:
  - ../../base
  - ingress.yaml
  - autoscaler.yaml
components:
  - ../../components/backup
  # This policy is cluster-scoped. Remove it if your permissions are limited to one namespace.
  - ../../components/keep-voters
  - ../../components/tls
images:
  - {name: chatterbox, newName: registry.example.org/chatterbox, newTag: 1.1.0}
patches:
  - path: spread.yaml
  - path: storage.yaml
configMapGenerator:
  - name: gateway
    behavior: merge
    literals:
      # The pod network and nothing wider. The ingress controller is a pod, and its X-Forwarded-For
      # names the client that limits apply to. In a wider private range, users of an office network
      # would count as proxies.
      - CHATTERBOX_GATEWAY_TRUSTED_PROXIES=10.244.0.0/16
