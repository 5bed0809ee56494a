# The values of the chart with which k8s/render.sh makes the files of this folder.
tls: {source: none}
networkPolicy: {wholeNamespace: true}
replica: {spread: preferred}
membership: {podManagementPolicy: OrderedReady}
gateway:
  autoscaler: {enabled: true}
