# The alerts of the chart's PrometheusRule: those about pods, and that all keep to their namespace.
# tests/k8s/manifests.sh renders alerts.yml.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a leader in another namespace hides no outage, and its dead gateway is not ours
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_leader{namespace="other"}', values: 1x10}
      - {series: 'chatterbox_replica_leader{namespace="chatterbox"}', values: 0x10}
      - {series: 'up{namespace="other",job="gateway"}', values: 0x10}
      - {series: 'up{namespace="chatterbox",job="membership"}', values: 1x10}
    alert_rule_test:
      - eval_time: 8m
        alertname: ChatterboxNoLeader
        exp_alerts:
          - exp_labels: {namespace: chatterbox, severity: page}
            exp_annotations:
              summary: The cluster has no leader, so users cannot send messages
              runbook: docs/operate/restore.md#the-cluster-has-no-quorum
      - {eval_time: 8m, alertname: ChatterboxGatewayDown, exp_alerts: []}
      - {eval_time: 8m, alertname: ChatterboxNoMembership, exp_alerts: []}
      - eval_time: 8m
        alertname: ChatterboxNoGateway
        exp_alerts:
          - exp_labels: {namespace: chatterbox, job: gateway, severity: page}
            exp_annotations:
              summary: No gateway is running, so users cannot connect
              runbook: docs/runbooks/cannot-connect.md
  - name: a lost machine takes a replica and membership
    interval: 1m
    input_series:
      - {series: 'kube_statefulset_replicas{namespace="chatterbox",statefulset="replica"}', values: 3x20}
      - {series: 'kube_statefulset_status_replicas_ready{namespace="chatterbox",statefulset="replica"}', values: 3 3 2x18}
    alert_rule_test:
      - {eval_time: 8m, alertname: ChatterboxReplicaNotReady, exp_alerts: []}
      - eval_time: 15m
        alertname: ChatterboxReplicaNotReady
        exp_alerts:
          - exp_labels: {namespace: chatterbox, statefulset: replica, severity: page}
            exp_annotations:
              summary: A replica pod is not scheduled or not ready, so the cluster has less redundancy
              runbook: docs/runbooks/node-dead.md
      - eval_time: 15m
        alertname: ChatterboxNoMembership
        exp_alerts:
          - exp_labels: {namespace: chatterbox, job: membership, severity: ticket}
            exp_annotations:
              summary: The membership service is not running, so failed voters will not be replaced
              runbook: docs/runbooks/node-dead.md
  - name: the first night succeeds and the second fails
    interval: 1m
    input_series:
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="chatterbox",cronjob="backup"}', values: 100x420 900x420}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="chatterbox",cronjob="backup"}', values: 160x841}
    alert_rule_test:
      - {eval_time: 410m, alertname: ChatterboxBackupFailed, exp_alerts: []}
      - eval_time: 830m
        alertname: ChatterboxBackupFailed
        exp_alerts:
          - exp_labels: {namespace: chatterbox, cronjob: backup, severity: ticket}
            exp_annotations:
              summary: The last nightly backup failed or has not finished
              runbook: docs/operate/backup.md#kubernetes
  - name: only the archive of this namespace counts
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_leader{namespace="chatterbox"}', values: 1x20}
      - {series: 'chatterbox_replica_leader{namespace="other"}', values: 1x20}
      - {series: 'chatterbox_replica_archive_lag_seconds{namespace="chatterbox"}', values: 0x9 0+60x10}
      - {series: 'chatterbox_replica_archive_lag_seconds{namespace="other"}', values: 900x20}
    alert_rule_test:
      - {eval_time: 15m, alertname: ChatterboxArchiveBehind, exp_alerts: []}
      - eval_time: 17m
        alertname: ChatterboxArchiveBehind
        exp_alerts:
          - exp_labels: {namespace: chatterbox, severity: page}
            exp_annotations:
              summary: Archiving is 7m 0s behind, so a restore would lose recent messages
              runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
  - name: a test restore becomes overdue, until archiving is turned off
    interval: 5m
    input_series:
      # The clock starts at 0, and this test restore turns 35 days old an hour later.
      - {series: 'chatterbox_replica_restore_test_timestamp_seconds{namespace="chatterbox"}', values: -3020400x320}
      - {series: 'chatterbox_replica_archive_enabled{namespace="chatterbox"}', values: 1x310 0x9}
    alert_rule_test:
      - {eval_time: 24h30m, alertname: ChatterboxRestoreNotTested, exp_alerts: []}
      - eval_time: 25h30m
        alertname: ChatterboxRestoreNotTested
        exp_alerts:
          - exp_labels: {namespace: chatterbox, severity: ticket}
            exp_annotations:
              summary: No test restore has been recorded in the last 35 days
              runbook: docs/operate/backup.md
      - {eval_time: 26h, alertname: ChatterboxRestoreNotTested, exp_alerts: []}
