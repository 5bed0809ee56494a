# Made from k8s/chart/templates/alerts.yaml by k8s/render.sh.
# The alerts of docker/observe and those about pods, for the metrics of this namespace.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: chatterbox
  labels:
    app.kubernetes.io/name: chatterbox
spec:
  groups:
    - name: chatterbox
      rules:
      - alert: ChatterboxNoLeader
        annotations:
          runbook: docs/operate/restore.md#the-cluster-has-no-quorum
          summary: The cluster has no leader, so users cannot send messages
        expr: absent_over_time((chatterbox_replica_leader{namespace="chatterbox"} == 1
          unless chatterbox_replica_quorum_connected{namespace="chatterbox"} == 0)[12s:1s])
        for: 5s
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxCannotSend
        annotations:
          runbook: docs/runbooks/network.md
          summary: Users of {{ $labels.instance }} cannot send messages
        expr: chatterbox_gateway_can_send{namespace="chatterbox"} == 0
        for: 15s
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxNoRedundancy
        annotations:
          runbook: docs/runbooks/node-dead.md
          summary: One more failure would stop the cluster
        expr: max(chatterbox_replica_voters{namespace="chatterbox"} * chatterbox_replica_can_vote{namespace="chatterbox"})
          >= 3 and ( sum(chatterbox_replica_can_vote{namespace="chatterbox"}) <= floor(max(chatterbox_replica_voters{namespace="chatterbox"}
          * chatterbox_replica_can_vote{namespace="chatterbox"}) / 2) + 1 or sum(chatterbox_replica_voters_reached{namespace="chatterbox"}
          > bool floor(chatterbox_replica_voters{namespace="chatterbox"} / 2) + 1) < 2)
        for: 1m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxDiskStalled
        annotations:
          runbook: docs/runbooks/disk-stalled.md
          summary: The disk of {{ $labels.instance }} does not complete writes, so this
            replica counts as down
        expr: chatterbox_replica_disk_stalled_seconds{namespace="chatterbox"} > 0
        for: 15s
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxLinkDown
        annotations:
          runbook: docs/runbooks/network.md
          summary: A network link between {{ $labels.instance }} and a replica does not
            work
        expr: chatterbox_gateway_replicas_tunnelled{namespace="chatterbox"} > 0 or chatterbox_replica_stuck_seconds{namespace="chatterbox"}
          > 0
        for: 5m
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxClockWrong
        annotations:
          runbook: docs/runbooks/clock.md
          summary: The clock of {{ $labels.instance }} differs from the other replicas'
            clocks
        expr: abs(chatterbox_replica_clock_difference_seconds{namespace="chatterbox"})
          > 0
        for: 5m
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxReplicaDown
        annotations:
          runbook: docs/runbooks/node-dead.md
          summary: '{{ $labels.instance }} is not responding, so the cluster has less
            redundancy'
        expr: up{namespace="chatterbox",job="replica"} == 0
        for: 1m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxReplicaQuarantined
        annotations:
          runbook: docs/runbooks/replica-quarantined.md
          summary: '{{ $labels.instance }} is quarantined because its data is not safe
            to use'
        expr: chatterbox_replica_quarantined{namespace="chatterbox"} == 1
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxReplicaInTrouble
        annotations:
          runbook: docs/runbooks/bug.md
          summary: '{{ $labels.instance }} cannot apply a log entry or has a corrupt database,
            and has not recovered'
        expr: chatterbox_replica_in_trouble{namespace="chatterbox"} == 1
        for: 5m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxBug
        annotations:
          runbook: docs/runbooks/bug.md
          summary: A bug caused the same error on a majority of the replicas; Chatterbox
            is still available
        expr: max(chatterbox_replica_bugs{namespace="chatterbox"}) > 0
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxDamageRepaired
        annotations:
          runbook: docs/runbooks/data-lost.md
          summary: '{{ $labels.instance }} has repaired damaged data ({{ $labels.what
            }}), so its disk may be failing'
        expr: increase(chatterbox_replica_repairs_total{namespace="chatterbox"}[30m])
          > 0 or (chatterbox_replica_repairs_total{namespace="chatterbox"} > 0 unless
          chatterbox_replica_repairs_total{namespace="chatterbox"} offset 30m)
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxDiskFull
        annotations:
          runbook: docs/runbooks/disk-full.md
          summary: The disk of {{ $labels.instance }} is nearly full, so this replica
            rejects new messages
        expr: chatterbox_replica_no_space{namespace="chatterbox"} == 1
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxArchiveBehind
        annotations:
          runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
          summary: Archiving is {{ $value | humanizeDuration }} behind, so a restore would
            lose recent messages
        expr: last_over_time(max(chatterbox_replica_archive_lag_seconds{namespace="chatterbox"}
          and chatterbox_replica_leader{namespace="chatterbox"} == 1)[10m:5s]) > 300
        for: 1m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxArchiveBroken
        annotations:
          runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
          summary: The archiver is stopped or failing, or the archive is incomplete; chatterbox
            status shows the cause
        expr: last_over_time(max(chatterbox_replica_archive_broken{namespace="chatterbox"}
          and chatterbox_replica_leader{namespace="chatterbox"} == 1)[10m:5s]) == 1
        for: 1m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxRolledBack
        annotations:
          runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
          summary: The cluster's disks were rolled back, and the changes that this undid
            exist only in the archive
        expr: max(chatterbox_replica_rolled_back{namespace="chatterbox"}) == 1
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxRestoreNotTested
        annotations:
          runbook: docs/operate/backup.md
          summary: No test restore has been recorded in the last 35 days
        expr: time() - max(chatterbox_replica_restore_test_timestamp_seconds{namespace="chatterbox"})
          > 35 * 86400 and max(chatterbox_replica_archive_enabled{namespace="chatterbox"})
          == 1
        for: 1d
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxGatewayDown
        annotations:
          runbook: docs/runbooks/cannot-connect.md
          summary: '{{ $labels.instance }} is down or not ready to serve users'
        expr: up{namespace="chatterbox",job="gateway"} == 0 or chatterbox_gateway_ready{namespace="chatterbox"}
          == 0
        for: 1m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxRefused
        annotations:
          runbook: docs/runbooks/cannot-connect.md
          summary: '{{ $labels.instance }} is rejecting clients because a limit was reached:
            {{ $labels.why }}'
        expr: sum by (instance, why) (increase(chatterbox_gateway_refused_total{namespace="chatterbox",why=~"full|address|requests"}[10m]))
          > 100
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxOverloaded
        annotations:
          runbook: docs/runbooks/cannot-connect.md
          summary: '{{ $labels.instance }} is overloaded: its {{ $labels.queue }} queue
            is full'
        expr: sum by (instance, queue) (rate(chatterbox_gateway_overloaded_total{namespace="chatterbox"}[1m]))
          > 1
        for: 5m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxMembershipDown
        annotations:
          runbook: docs/runbooks/node-dead.md
          summary: The membership service is not responding, so failed voters will not
            be replaced
        expr: up{namespace="chatterbox",job="membership"} == 0
        for: 5m
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxCertificateEnds
        annotations:
          runbook: docs/runbooks/certificate-ends.md
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }}
            expires in {{ $value }} days and has not been renewed
        expr: (chatterbox_replica_certificate_days_left{namespace="chatterbox"} or chatterbox_gateway_certificate_days_left{namespace="chatterbox"}
          or chatterbox_membership_certificate_days_left{namespace="chatterbox"}) < 7
          >= 1
        for: 1h
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxCertificateEndsToday
        annotations:
          runbook: docs/runbooks/certificate-ends.md
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }}
            has expired or expires today; new connections fail after expiry
        expr: (chatterbox_replica_certificate_days_left{namespace="chatterbox"} or chatterbox_gateway_certificate_days_left{namespace="chatterbox"}
          or chatterbox_membership_certificate_days_left{namespace="chatterbox"}) < 1
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxReplicaBehind
        annotations:
          runbook: docs/runbooks/slow.md
          summary: '{{ $labels.instance }} is more than 4096 log entries behind'
        expr: scalar(max(chatterbox_replica_decided_slot{namespace="chatterbox"})) - chatterbox_replica_applied_slot{namespace="chatterbox"}
          > 4096
        for: 1m
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxSlow
        annotations:
          runbook: docs/runbooks/slow.md
          summary: The p99 message latency is above one second
        expr: histogram_quantile(0.99, sum by (le) (rate(chatterbox_gateway_request_seconds_bucket{namespace="chatterbox",outcome="committed"}[5m])))
          > 1
        for: 5m
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxLeadChangesHands
        annotations:
          runbook: docs/runbooks/slow.md
          summary: The leader has changed more than five times in ten minutes
        expr: sum(increase(chatterbox_replica_elections_total{namespace="chatterbox"}[10m]))
          > 5
        labels:
          namespace: chatterbox
          severity: ticket
    - name: chatterbox-pods
      rules:
      - alert: ChatterboxReplicaNotReady
        annotations:
          runbook: docs/runbooks/node-dead.md
          summary: A replica pod is not scheduled or not ready, so the cluster has less
            redundancy
        expr: kube_statefulset_status_replicas_ready{namespace="chatterbox",statefulset="replica"}
          < kube_statefulset_replicas{namespace="chatterbox",statefulset="replica"}
        for: 10m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxNoGateway
        annotations:
          runbook: docs/runbooks/cannot-connect.md
          summary: No gateway is running, so users cannot connect
        expr: absent(up{namespace="chatterbox",job="gateway"})
        for: 1m
        labels:
          namespace: chatterbox
          severity: page
      - alert: ChatterboxNoMembership
        annotations:
          runbook: docs/runbooks/node-dead.md
          summary: The membership service is not running, so failed voters will not be
            replaced
        expr: absent(up{namespace="chatterbox",job="membership"})
        for: 5m
        labels:
          namespace: chatterbox
          severity: ticket
      - alert: ChatterboxBackupFailed
        annotations:
          runbook: docs/operate/backup.md#kubernetes
          summary: The last nightly backup failed or has not finished
        expr: kube_cronjob_status_last_schedule_time{namespace="chatterbox",cronjob="backup"}
          unless kube_cronjob_status_last_successful_time{namespace="chatterbox",cronjob="backup"}
          >= kube_cronjob_status_last_schedule_time{namespace="chatterbox",cronjob="backup"}
        for: 6h
        labels:
          namespace: chatterbox
          severity: ticket
