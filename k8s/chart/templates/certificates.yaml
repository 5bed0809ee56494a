{{- define "chatterbox.certificatesJob" -}}
{{- $resources := dict "requests" (dict "cpu" "10m" "memory" "32Mi") "limits" (dict "memory" "128Mi") -}}
{{- $own := dict "callsKubernetes" true "serviceAccountName" "certificates" "resources" $resources -}}
{{- $own = merge $own (pick .Values.membership "nodeSelector" "tolerations") -}}
template:
  metadata:
    labels:
      {{- include "chatterbox.labels" "certificates" | nindent 6 }}
  spec:
    restartPolicy: Never
    {{- include "chatterbox.pod" (list . $own) | nindent 4 }}
    containers:
      - name: certificates
        command: [/usr/local/bin/chatterbox, ca, secrets, --cluster=chatterbox]
        {{- include "chatterbox.container" (list . $own) | nindent 8 }}
        volumeMounts:
          - {name: tmp, mountPath: /tmp}
    volumes:
      - name: tmp
        emptyDir: {medium: Memory, sizeLimit: 16Mi}
{{- end }}
{{- if eq .Values.tls.source "chart" }}
{{- $job := include "chatterbox.certificatesJob" . -}}
# Makes an authority and a certificate for each role, in Secrets for which the other pods wait. Helm's
# own functions cannot put a role into a certificate, would not renew it, and under a GitOps tool would
# make another authority each time. A Job cannot be changed, so each version has a name of its own.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "chatterbox.metadata" (list . (printf "certificates-%s" (sha256sum $job | trunc 8))) | nindent 2 }}
spec:
  {{- $job | nindent 2 }}
---
# Renews the certificates that expire soon. The services load them without a restart.
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "chatterbox.metadata" (list . "certificates") | nindent 2 }}
spec:
  schedule: "17 4 * * *"
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      {{- $job | nindent 6 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "chatterbox.metadata" (list . "certificates") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "chatterbox.metadata" (list . "certificates") | nindent 2 }}
rules:
  # Kubernetes cannot limit this verb to names.
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [authority-tls, replica-tls, gateway-tls, membership-tls, operator-tls]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "chatterbox.metadata" (list . "certificates") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: certificates}
subjects:
  - {kind: ServiceAccount, name: certificates, namespace: {{ quote .Release.Namespace }}}
{{- if .Values.networkPolicy.enabled }}
---
# Address and port of the API server differ between clusters, and a policy has no name for it.
{{ include "chatterbox.policy" (list . "certificates" "certificates") }}
  policyTypes: [Egress]
  egress: [{}]
{{- end }}
{{- end }}
