# Alerts with their runbooks, tested by alerts.test.yml.
groups:
  - name: chatterbox
    rules:
      - alert: ChatterboxNoLeader
        # A leader that has lost its majority keeps its role, but decides nothing. Replicas are scraped at
        # different moments, so even a quick election can leave one evaluation without a leader.
        expr: >-
          absent_over_time((chatterbox_replica_leader == 1 unless chatterbox_replica_quorum_connected == 0)[12s:1s])
        for: 5s
        labels: {severity: page}
        annotations:
          summary: The cluster has no leader, so users cannot send messages
          runbook: docs/operate/restore.md#the-cluster-has-no-quorum
      - alert: ChatterboxCannotSend
        expr: chatterbox_gateway_can_send == 0
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "Users of {{ $labels.instance }} cannot send messages"
          runbook: docs/runbooks/network.md
      - alert: ChatterboxNoRedundancy
        # A cluster of three or more voters survives a failure if more than a majority can vote, and two of
        # them reach more than a majority. The second condition finds broken links.
        expr: >-
          max(chatterbox_replica_voters * chatterbox_replica_can_vote) >= 3 and (
          sum(chatterbox_replica_can_vote) <= floor(max(chatterbox_replica_voters * chatterbox_replica_can_vote) / 2) + 1
          or sum(chatterbox_replica_voters_reached > bool floor(chatterbox_replica_voters / 2) + 1) < 2)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: One more failure would stop the cluster
          runbook: docs/runbooks/node-dead.md
      - alert: ChatterboxDiskStalled
        expr: chatterbox_replica_disk_stalled_seconds > 0
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} does not complete writes, so this replica counts as down"
          runbook: docs/runbooks/disk-stalled.md
      - alert: ChatterboxLinkDown
        expr: chatterbox_gateway_replicas_tunnelled > 0 or chatterbox_replica_stuck_seconds > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "A network link between {{ $labels.instance }} and a replica does not work"
          runbook: docs/runbooks/network.md
      - alert: ChatterboxClockWrong
        expr: abs(chatterbox_replica_clock_difference_seconds) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the other replicas' clocks"
          runbook: docs/runbooks/clock.md
      - alert: ChatterboxReplicaDown
        expr: up{job="replica"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is not responding, so the cluster has less redundancy"
          runbook: docs/runbooks/node-dead.md
      - alert: ChatterboxReplicaQuarantined
        expr: chatterbox_replica_quarantined == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is quarantined because its data is not safe to use"
          runbook: docs/runbooks/replica-quarantined.md
      - alert: ChatterboxReplicaInTrouble
        expr: chatterbox_replica_in_trouble == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot apply a log entry or has a corrupt database, and has not recovered"
          runbook: docs/runbooks/bug.md
      - alert: ChatterboxBug
        expr: max(chatterbox_replica_bugs) > 0
        labels: {severity: ticket}
        annotations:
          summary: A bug caused the same error on a majority of the replicas; Chatterbox is still available
          runbook: docs/runbooks/bug.md
      - alert: ChatterboxDamageRepaired
        # The second condition finds a repair at startup, before the first scrape of a new replica.
        expr: >-
          increase(chatterbox_replica_repairs_total[30m]) > 0
          or (chatterbox_replica_repairs_total > 0 unless chatterbox_replica_repairs_total offset 30m)
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has repaired damaged data ({{ $labels.what }}), so its disk may be failing"
          runbook: docs/runbooks/data-lost.md
      - alert: ChatterboxDiskFull
        expr: chatterbox_replica_no_space == 1
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full, so this replica rejects new messages"
          runbook: docs/runbooks/disk-full.md
      - alert: ChatterboxArchiveBehind
        # Only the leader counts, because a replica that is cut off misses the archiver's records. While there
        # is no leader, the last value counts, so that an election does not reset the alert.
        expr: last_over_time(max(chatterbox_replica_archive_lag_seconds and chatterbox_replica_leader == 1)[10m:5s]) > 300
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Archiving is {{ $value | humanizeDuration }} behind, so a restore would lose recent messages"
          runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
      - alert: ChatterboxArchiveBroken
        expr: last_over_time(max(chatterbox_replica_archive_broken and chatterbox_replica_leader == 1)[10m:5s]) == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: The archiver is stopped or failing, or the archive is incomplete; chatterbox status shows the cause
          runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
      - alert: ChatterboxRolledBack
        expr: max(chatterbox_replica_rolled_back) == 1
        labels: {severity: page}
        annotations:
          summary: The cluster's disks were rolled back, and the changes that this undid exist only in the archive
          runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
      - alert: ChatterboxRestoreNotTested
        expr: >-
          time() - max(chatterbox_replica_restore_test_timestamp_seconds) > 35 * 86400
          and max(chatterbox_replica_archive_enabled) == 1
        for: 1d
        labels: {severity: ticket}
        annotations:
          summary: No test restore has been recorded in the last 35 days
          runbook: docs/operate/backup.md
      - alert: ChatterboxGatewayDown
        expr: up{job="gateway"} == 0 or chatterbox_gateway_ready == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is down or not ready to serve users"
          runbook: docs/runbooks/cannot-connect.md
      - alert: ChatterboxRefused
        expr: sum by (instance, why) (increase(chatterbox_gateway_refused_total{why=~"full|address|requests"}[10m])) > 100
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is rejecting clients because a limit was reached: {{ $labels.why }}"
          runbook: docs/runbooks/cannot-connect.md
      - alert: ChatterboxOverloaded
        expr: sum by (instance, queue) (rate(chatterbox_gateway_overloaded_total[1m])) > 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is overloaded: its {{ $labels.queue }} queue is full"
          runbook: docs/runbooks/cannot-connect.md
      - alert: ChatterboxMembershipDown
        expr: up{job="membership"} == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The membership service is not responding, so failed voters will not be replaced
          runbook: docs/runbooks/node-dead.md
      - alert: ChatterboxCertificateEnds
        expr: >-
          (chatterbox_replica_certificate_days_left or chatterbox_gateway_certificate_days_left
          or chatterbox_membership_certificate_days_left) < 7 >= 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value }} days and has not been renewed"
          runbook: docs/runbooks/certificate-ends.md
      - alert: ChatterboxCertificateEndsToday
        expr: >-
          (chatterbox_replica_certificate_days_left or chatterbox_gateway_certificate_days_left
          or chatterbox_membership_certificate_days_left) < 1
        labels: {severity: page}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired or expires today; new connections fail after expiry"
          runbook: docs/runbooks/certificate-ends.md
      - alert: ChatterboxReplicaBehind
        expr: scalar(max(chatterbox_replica_decided_slot)) - chatterbox_replica_applied_slot > 4096
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is more than 4096 log entries behind"
          runbook: docs/runbooks/slow.md
      - alert: ChatterboxSlow
        expr: >-
          histogram_quantile(0.99, sum by (le)
          (rate(chatterbox_gateway_request_seconds_bucket{outcome="committed"}[5m]))) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The p99 message latency is above one second
          runbook: docs/runbooks/slow.md
      - alert: ChatterboxLeadChangesHands
        expr: sum(increase(chatterbox_replica_elections_total[10m])) > 5
        labels: {severity: ticket}
        annotations:
          summary: The leader has changed more than five times in ten minutes
          runbook: docs/runbooks/slow.md
