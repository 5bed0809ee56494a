# An overlay as an operator could write it for the previous release. check.py checks that it keeps its effect.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: team
resources: [../../../k8s/overlays/prod]
images:
  - {name: busybox, newName: mirror.example.org/busybox, newTag: "1.36"}
configMapGenerator:
  - {name: gateway, namespace: chatterbox, behavior: merge, literals: [CHATTERBOX_GATEWAY_SENDS_BURST=40]}
patches:
  - patch: |-
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: backup, namespace: chatterbox}
      spec:
        schedule: "0 1 * * *"
        jobTemplate:
          spec:
            template:
              spec:
                containers:
                  - name: keep
                    env: [{name: KEEP, value: "30"}]
  - target: {kind: PersistentVolumeClaim, name: backups}
    patch: |-
      - {op: replace, path: /spec/resources/requests/storage, value: 200Gi}
