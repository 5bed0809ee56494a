# Made from k8s/chart/templates/keep-voters.yaml by k8s/render.sh.
# Refuses two changes of the replicas that Kubernetes would carry out at the cost of the quorum.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chatterbox-keep-voters
spec:
  # A fault in this rule must not prevent updates.
  failurePolicy: Ignore
  matchConstraints:
    objectSelector:
      matchLabels:
        app.kubernetes.io/name: chatterbox
        app.kubernetes.io/component: replica
    # Not `statefulsets/scale`, which `make k8s-scale` uses after it has drained the voters.
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets]
  validations:
    # With fewer replicas than run, their pods would stop at once and undrained.
    - expression: object.spec.replicas >= oldObject.spec.replicas
      messageExpression: >-
        'this would stop voters: ' + string(oldObject.spec.replicas) + ' replicas exist, but the manifest has ' +
        string(object.spec.replicas) + '. Correct your overlay or values, or scale down with k8s/cluster.sh scale'
    # Disruption budgets bind only drains, and the rolling update of parallel pods looks only at those
    # above the next one: it would stop replica-2 while replica-0 is down. An update that has begun may
    # be taken back, and without a ready replica there is no quorum to keep.
    #
    # A policy on the deletion of pods could hold the update instead, but needs the StatefulSet as its
    # parameter. After a reinstallation the API server then reads a stale copy (kubernetes/kubernetes#130887).
    - expression: >-
        object.spec.template == oldObject.spec.template ||
        oldObject.status.?readyReplicas.orValue(0) == 0 ||
        oldObject.status.readyReplicas >= oldObject.spec.replicas ||
        oldObject.status.?currentRevision != oldObject.status.?updateRevision ||
        object.metadata.?annotations[?'chatterbox/update-anyway'].hasValue()
      message: >-
        a replica is not ready, so this update could break the quorum. Try again when k8s/cluster.sh status
        shows all voters, or annotate the StatefulSet with chatterbox/update-anyway=yes
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chatterbox-keep-voters
spec:
  policyName: chatterbox-keep-voters
  validationActions: [Deny]
