# Alerts that only Kubernetes needs. A pod without a machine is no target of Prometheus, so `up` does not
# become 0 for it. The metrics kube_… are those of kube-state-metrics. Tests: tests/k8s/alerts.test.yml.
groups:
  - name: chatterbox-pods
    rules:
      - alert: ChatterboxReplicaNotReady
        expr: >-
          kube_statefulset_status_replicas_ready{statefulset="replica"}
          < kube_statefulset_replicas{statefulset="replica"}
        for: 10m
        labels: {severity: page}
        annotations:
          summary: A replica pod is not scheduled or not ready, so the cluster has less redundancy
          runbook: docs/runbooks/node-dead.md
      - alert: ChatterboxNoGateway
        expr: absent(up{job="gateway"})
        for: 1m
        labels: {severity: page}
        annotations:
          summary: No gateway is running, so users cannot connect
          runbook: docs/runbooks/cannot-connect.md
      - alert: ChatterboxNoMembership
        expr: absent(up{job="membership"})
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The membership service is not running, so failed voters will not be replaced
          runbook: docs/runbooks/node-dead.md
      - alert: ChatterboxBackupFailed
        expr: >-
          kube_cronjob_status_last_schedule_time{cronjob="backup"} unless
          kube_cronjob_status_last_successful_time{cronjob="backup"}
          >= kube_cronjob_status_last_schedule_time{cronjob="backup"}
        for: 6h
        labels: {severity: ticket}
        annotations:
          summary: The last nightly backup failed or has not finished
          runbook: docs/operate/backup.md#kubernetes
