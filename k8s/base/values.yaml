# The values of the chart with which k8s/render.sh makes the files of this folder.
tls: {source: none}
replica: {spread: preferred}
membership: {podManagementPolicy: OrderedReady}
gateway:
  autoscaler: {enabled: true}
