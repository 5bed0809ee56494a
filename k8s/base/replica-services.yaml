# Made from k8s/chart/templates/replica-services.yaml by k8s/render.sh.
# The names of the replicas. The headless Service answers with the addresses of pods, and name servers
# keep such an answer for up to 30 s after a pod was replaced. So each replica is called by a Service
# of its own, whose address never changes. There are nine, so that scaling needs no further objects.
#
# All publish pods that are not ready: replicas connect to each other while they form the cluster or
# catch up, and people can read during an election.
apiVersion: v1
kind: Service
metadata:
  name: replica
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/component: replica}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-0
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-0}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-1
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-1}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-2
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-2}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-3
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-3}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-4
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-4}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-5
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-5}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-6
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-6}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-7
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-7}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
---
apiVersion: v1
kind: Service
metadata:
  name: replica-8
  labels:
    app.kubernetes.io/name: chatterbox
    app.kubernetes.io/component: replica
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: replica-8}
  ports:
    - appProtocol: kubernetes.io/h2c
      name: grpc
      port: 1061
      targetPort: grpc
