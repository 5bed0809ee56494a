{{- if .Values.keepVoters }}
{{- /* These objects have no namespace, and each release must own its own. */}}
{{- $suffix := eq .Release.Namespace "chatterbox" | ternary "" (printf ".%s" .Release.Namespace) -}}
# Refuses a manifest with fewer replicas than run: their pods would stop at once and undrained.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chatterbox-keep-voters{{ $suffix }}
spec:
  # A fault in this rule must not prevent updates.
  failurePolicy: Ignore
  matchConstraints:
    objectSelector:
      matchLabels:
        {{- include "chatterbox.labels" "replica" | nindent 8 }}
    # Not `statefulsets/scale`, which `make k8s-scale` uses after it has drained the voters.
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets]
  validations:
    - expression: object.spec.replicas >= oldObject.spec.replicas
      messageExpression: >-
        'this would stop voters: ' + string(oldObject.spec.replicas) + ' replicas run, and the manifest has ' +
        string(object.spec.replicas) + '. Write the number into your overlay or values, or use k8s/cluster.sh scale'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chatterbox-keep-voters{{ $suffix }}
spec:
  policyName: chatterbox-keep-voters{{ $suffix }}
  validationActions: [Deny]
---
# Holds an update while a replica is not ready. Disruption budgets bind only drains, and the rolling
# update of parallel pods looks only at those above the next one: it would stop replica-2 while
# replica-0 is down. Kubernetes tries again when that pod is ready.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chatterbox-keep-quorum{{ $suffix }}
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    objectSelector:
      matchLabels:
        {{- include "chatterbox.labels" "replica" | nindent 8 }}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [pods]
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    - name: a-ready-pod
      expression: >-
        has(oldObject.status.conditions) &&
        oldObject.status.conditions.exists(one, one.type == 'Ready' && one.status == 'True')
  validations:
    - expression: >-
        (has(params.status.readyReplicas) ? params.status.readyReplicas : 0) >= params.spec.replicas
      message: the update waits, because another replica is not ready; see k8s/cluster.sh status
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chatterbox-keep-quorum{{ $suffix }}
spec:
  policyName: chatterbox-keep-quorum{{ $suffix }}
  # The StatefulSet in the namespace of the pod.
  paramRef: {name: replica, parameterNotFoundAction: Allow}
  validationActions: [Deny]
{{- end }}
