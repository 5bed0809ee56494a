# For `promtool test rules`: each alert fires when it should, and a healthy cluster fires none.
rule_files: [alerts.yml]
evaluation_interval: 5s
tests:
  - name: a healthy cluster with one change of leader
    interval: 5s
    input_series:
      - {series: 'chatterbox_replica_leader{instance="a"}', values: "1x60 0x60"}
      - {series: 'chatterbox_replica_leader{instance="b"}', values: "0x60 1x60"}
      - {series: 'chatterbox_replica_elections_total{instance="b"}', values: "0x60 1x60"}
      - {series: 'up{job="replica", instance="a"}', values: "1x121"}
      - {series: 'chatterbox_replica_decided_slot{instance="a"}', values: "1024+100x121"}
      - {series: 'chatterbox_replica_applied_slot{instance="a"}', values: "1024+100x121"}
      - {series: 'chatterbox_replica_quarantined{instance="a"}', values: "0x121"}
      - {series: 'chatterbox_replica_no_space{instance="a"}', values: "0x121"}
      - {series: 'chatterbox_replica_certificate_days_left{instance="a", certificate="service"}', values: "30x121"}
      - {series: 'up{job="gateway", instance="g"}', values: "1x121"}
      - {series: 'up{job="membership", instance="m"}', values: "1x121"}
      # One start of less than a minute, and a few clients above a limit.
      - {series: 'chatterbox_gateway_ready{instance="g"}', values: "0x10 1x111"}
      - {series: 'chatterbox_gateway_refused_total{instance="g", why="requests"}', values: "0x60 50x61"}
      - {series: 'chatterbox_gateway_request_seconds_bucket{outcome="committed", le="0.1"}', values: "0+99x121"}
      - {series: 'chatterbox_gateway_request_seconds_bucket{outcome="committed", le="+Inf"}', values: "0+99x121"}
    alert_rule_test:
      - {eval_time: 9m, alertname: ChatterboxNoLeader, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxReplicaDown, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxReplicaQuarantined, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxDiskFull, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxGatewayDown, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxRefused, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxMembershipDown, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxCertificateEnds, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxCertificateEndsToday, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxReplicaBehind, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxSlow, exp_alerts: []}
      - {eval_time: 9m, alertname: ChatterboxLeadChangesHands, exp_alerts: []}
  - name: a bug, and a replica that stays in trouble while another one resolves it
    interval: 5s
    input_series:
      - {series: 'chatterbox_replica_bugs{instance="a"}', values: "0x60 1x61"}
      - {series: 'chatterbox_replica_bugs{instance="b"}', values: "0x60 1x61"}
      - {series: 'chatterbox_replica_in_trouble{instance="a"}', values: "1x121"}
      - {series: 'chatterbox_replica_in_trouble{instance="b"}', values: "0x100 1x21"}
    alert_rule_test:
      - {eval_time: 4m, alertname: ChatterboxBug, exp_alerts: []}
      - eval_time: 9m
        alertname: ChatterboxBug
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: A bug caused the same error on a majority of the replicas; Chatterbox is still available
              runbook: docs/runbooks/bug.md
      - eval_time: 9m
        alertname: ChatterboxReplicaInTrouble
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations:
              summary: a cannot apply a log entry or has a corrupt database, and has not recovered
              runbook: docs/runbooks/bug.md
  - name: no leader
    interval: 5s
    input_series:
      - {series: 'chatterbox_replica_leader{instance="a"}', values: "1 0x20"}
    alert_rule_test:
      - {eval_time: 15s, alertname: ChatterboxNoLeader, exp_alerts: []}
      - eval_time: 30s
        alertname: ChatterboxNoLeader
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: The cluster has no leader, so users cannot send messages
              runbook: docs/operate/restore.md#the-cluster-has-no-quorum
  - name: healthy, then a stalled disk, then its replacement, then a broken link; five minutes each
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_voters{instance="a"}', values: "3x19"}
      - {series: 'chatterbox_replica_can_vote{instance="a"}', values: "1x19"}
      - {series: 'chatterbox_replica_voters_reached{instance="a"}', values: "3x4 2x4 3x4 2x4"}
      - {series: 'chatterbox_replica_voters{instance="b"}', values: "3x19"}
      - {series: 'chatterbox_replica_can_vote{instance="b"}', values: "1x19"}
      - {series: 'chatterbox_replica_voters_reached{instance="b"}', values: "3x4 2x4 3x9"}
      - {series: 'chatterbox_replica_voters{instance="c"}', values: "3x19"}
      - {series: 'chatterbox_replica_can_vote{instance="c"}', values: "1x4 0x14"}
      - {series: 'chatterbox_replica_voters_reached{instance="c"}', values: "3x4 0x14"}
      - {series: 'chatterbox_replica_voters{instance="d"}', values: "3x19"}
      - {series: 'chatterbox_replica_can_vote{instance="d"}', values: "0x9 1x9"}
      - {series: 'chatterbox_replica_voters_reached{instance="d"}', values: "0x9 3x4 2x4"}
      - {series: 'chatterbox_replica_disk_stalled_seconds{instance="c"}', values: "0x4 5+60x14"}
    alert_rule_test:
      - {eval_time: 4m, alertname: ChatterboxNoRedundancy, exp_alerts: []}
      - {eval_time: 4m, alertname: ChatterboxDiskStalled, exp_alerts: []}
      - eval_time: 9m
        alertname: ChatterboxNoRedundancy
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: One more failure would stop the cluster
              runbook: docs/runbooks/node-dead.md
      - eval_time: 9m
        alertname: ChatterboxDiskStalled
        exp_alerts:
          - exp_labels: {severity: page, instance: c}
            exp_annotations:
              summary: The disk of c does not complete writes, so this replica counts as down
              runbook: docs/runbooks/disk-stalled.md
      - {eval_time: 14m, alertname: ChatterboxNoRedundancy, exp_alerts: []}
      - eval_time: 19m
        alertname: ChatterboxNoRedundancy
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: One more failure would stop the cluster
              runbook: docs/runbooks/node-dead.md
  - name: a single voter has no redundancy to lose
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_voters{instance="a"}', values: "1x9"}
      - {series: 'chatterbox_replica_can_vote{instance="a"}', values: "1x9"}
      - {series: 'chatterbox_replica_voters_reached{instance="a"}', values: "1x9"}
    alert_rule_test:
      - {eval_time: 9m, alertname: ChatterboxNoRedundancy, exp_alerts: []}
  - name: a leader without a majority, a gateway that cannot send, a tunnel and a wrong clock
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_leader{instance="a"}', values: "1x9"}
      - {series: 'chatterbox_replica_quorum_connected{instance="a"}', values: "1 0x8"}
      - {series: 'chatterbox_gateway_can_send{instance="g"}', values: "1 0x8"}
      - {series: 'chatterbox_gateway_replicas_tunnelled{instance="g"}', values: "0 1x8"}
      - {series: 'chatterbox_replica_clock_difference_seconds{instance="a"}', values: "0 -3600x8"}
    alert_rule_test:
      - {eval_time: 50s, alertname: ChatterboxNoLeader, exp_alerts: []}
      - eval_time: 9m
        alertname: ChatterboxNoLeader
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: The cluster has no leader, so users cannot send messages
              runbook: docs/operate/restore.md#the-cluster-has-no-quorum
      - {eval_time: 50s, alertname: ChatterboxCannotSend, exp_alerts: []}
      - eval_time: 9m
        alertname: ChatterboxCannotSend
        exp_alerts:
          - exp_labels: {severity: page, instance: g}
            exp_annotations:
              summary: Users of g cannot send messages
              runbook: docs/runbooks/network.md
      - {eval_time: 50s, alertname: ChatterboxLinkDown, exp_alerts: []}
      - eval_time: 9m
        alertname: ChatterboxLinkDown
        exp_alerts:
          - exp_labels: {severity: ticket, instance: g}
            exp_annotations:
              summary: A network link between g and a replica does not work
              runbook: docs/runbooks/network.md
      - {eval_time: 50s, alertname: ChatterboxClockWrong, exp_alerts: []}
      - eval_time: 9m
        alertname: ChatterboxClockWrong
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations:
              summary: The clock of a differs from the other replicas' clocks
              runbook: docs/runbooks/clock.md
  - name: a repair is reported for 30 minutes, also if it happened before the first scrape
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_repairs_total{instance="a", what="chunk"}', values: "0 0 1x40"}
      - {series: 'chatterbox_replica_repairs_total{instance="a", what="log"}', values: "0x42"}
      - {series: 'chatterbox_replica_repairs_total{instance="b", what="state"}', values: "_ _ 1x40"}
    alert_rule_test:
      - {eval_time: 1m, alertname: ChatterboxDamageRepaired, exp_alerts: []}
      - eval_time: 3m
        alertname: ChatterboxDamageRepaired
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a, what: chunk}
            exp_annotations:
              summary: a has repaired damaged data (chunk), so its disk may be failing
              runbook: docs/runbooks/data-lost.md
          - exp_labels: {severity: ticket, instance: b, what: state}
            exp_annotations:
              summary: b has repaired damaged data (state), so its disk may be failing
              runbook: docs/runbooks/data-lost.md
      - {eval_time: 34m, alertname: ChatterboxDamageRepaired, exp_alerts: []}
  - name: all alerts of the replicas
    interval: 5s
    input_series:
      - {series: 'up{job="replica", instance="a"}', values: "0x121"}
      - {series: 'chatterbox_replica_quarantined{instance="a"}', values: "1x121"}
      - {series: 'chatterbox_replica_no_space{instance="a"}', values: "1x121"}
      - {series: 'chatterbox_replica_decided_slot{instance="b"}', values: "9000x121"}
      - {series: 'chatterbox_replica_applied_slot{instance="a"}', values: "4903x121"}
      - {series: 'chatterbox_replica_elections_total{instance="a"}', values: "0+1x121"}
      - {series: 'chatterbox_gateway_request_seconds_bucket{outcome="committed", le="1.6384"}', values: "0+98x121"}
      - {series: 'chatterbox_gateway_request_seconds_bucket{outcome="committed", le="3.2768"}', values: "0+100x121"}
      - {series: 'chatterbox_gateway_request_seconds_bucket{outcome="committed", le="+Inf"}', values: "0+100x121"}
    alert_rule_test:
      - eval_time: 9m
        alertname: ChatterboxReplicaDown
        exp_alerts:
          - exp_labels: {severity: page, job: replica, instance: a}
            exp_annotations:
              summary: "a is not responding, so the cluster has less redundancy"
              runbook: docs/runbooks/node-dead.md
      - eval_time: 9m
        alertname: ChatterboxReplicaQuarantined
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations:
              summary: a is quarantined because its data is not safe to use
              runbook: docs/runbooks/replica-quarantined.md
      - eval_time: 9m
        alertname: ChatterboxDiskFull
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations:
              summary: "The disk of a is nearly full, so this replica rejects new messages"
              runbook: docs/runbooks/disk-full.md
      - eval_time: 9m
        alertname: ChatterboxReplicaBehind
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations:
              summary: a is more than 4096 log entries behind
              runbook: docs/runbooks/slow.md
      - eval_time: 9m
        alertname: ChatterboxSlow
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: The p99 message latency is above one second
              runbook: docs/runbooks/slow.md
      - eval_time: 9m
        alertname: ChatterboxLeadChangesHands
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: The leader has changed more than five times in ten minutes
              runbook: docs/runbooks/slow.md
  - name: certificates that are not renewed
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_certificate_days_left{instance="a", certificate="service"}', values: "6x100"}
      - {series: 'chatterbox_replica_certificate_days_left{instance="a", certificate="authority"}', values: "3000x100"}
      - {series: 'chatterbox_gateway_certificate_days_left{instance="g", certificate="public"}', values: "-1x100"}
      - {series: 'chatterbox_membership_certificate_days_left{instance="m", certificate="service"}', values: "7x100"}
    alert_rule_test:
      - {eval_time: 30m, alertname: ChatterboxCertificateEnds, exp_alerts: []}
      - eval_time: 90m
        alertname: ChatterboxCertificateEnds
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a, certificate: service}
            exp_annotations:
              summary: "The service certificate of a expires in 6 days and has not been renewed"
              runbook: docs/runbooks/certificate-ends.md
      - eval_time: 1m
        alertname: ChatterboxCertificateEndsToday
        exp_alerts:
          - exp_labels: {severity: page, instance: g, certificate: public}
            exp_annotations:
              summary: "The public certificate of g has expired or expires today; new connections fail after expiry"
              runbook: docs/runbooks/certificate-ends.md
  - name: gateways and membership
    interval: 5s
    input_series:
      - {series: 'up{job="gateway", instance="g1"}', values: "0x121"}
      - {series: 'up{job="gateway", instance="g2"}', values: "1x121"}
      - {series: 'chatterbox_gateway_ready{job="gateway", instance="g2"}', values: "0x121"}
      - {series: 'up{job="membership", instance="m"}', values: "0x121"}
      - {series: 'chatterbox_gateway_refused_total{instance="g2", why="address"}', values: "0+2x121"}
      - {series: 'chatterbox_gateway_refused_total{instance="g2", why="handshake"}', values: "0+9x121"}
      - {series: 'chatterbox_gateway_overloaded_total{instance="g2", queue="requests"}', values: "0+50x121"}
      # One reconnect storm is no alert.
      - {series: 'chatterbox_gateway_overloaded_total{instance="g2", queue="starts"}', values: "0x100 5000x21"}
    alert_rule_test:
      - eval_time: 9m
        alertname: ChatterboxOverloaded
        exp_alerts:
          - exp_labels: {severity: page, instance: g2, queue: requests}
            exp_annotations:
              summary: "g2 is overloaded: its requests queue is full"
              runbook: docs/runbooks/cannot-connect.md
      - eval_time: 9m
        alertname: ChatterboxGatewayDown
        exp_alerts:
          - exp_labels: {severity: page, job: gateway, instance: g1}
            exp_annotations:
              summary: g1 is down or not ready to serve users
              runbook: docs/runbooks/cannot-connect.md
          - exp_labels: {severity: page, job: gateway, instance: g2}
            exp_annotations:
              summary: g2 is down or not ready to serve users
              runbook: docs/runbooks/cannot-connect.md
      - eval_time: 9m
        alertname: ChatterboxRefused
        exp_alerts:
          - exp_labels: {severity: ticket, instance: g2, why: address}
            exp_annotations:
              summary: "g2 is rejecting clients because a limit was reached: address"
              runbook: docs/runbooks/cannot-connect.md
      - eval_time: 9m
        alertname: ChatterboxMembershipDown
        exp_alerts:
          - exp_labels: {severity: ticket, job: membership, instance: m}
            exp_annotations:
              summary: The membership service is not responding, so failed voters will not be replaced
              runbook: docs/runbooks/node-dead.md
  - name: the archiver stops and catches up, while a replica is cut off
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_leader{instance="r1"}', values: 1x25}
      - {series: 'chatterbox_replica_leader{instance="r2"}', values: 0x25}
      - {series: 'chatterbox_replica_archive_lag_seconds{instance="r1"}', values: 0x9 0+60x9 30x5}
      - {series: 'chatterbox_replica_archive_lag_seconds{instance="r2"}', values: 0+60x25}
    alert_rule_test:
      - {eval_time: 15m, alertname: ChatterboxArchiveBehind, exp_alerts: []}
      - eval_time: 17m
        alertname: ChatterboxArchiveBehind
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: Archiving is 7m 0s behind, so a restore would lose recent messages
              runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
      - {eval_time: 21m, alertname: ChatterboxArchiveBehind, exp_alerts: []}
  - name: the archive of an idle team breaks and is repaired, while a replica is cut off from the archiver
    interval: 1m
    input_series:
      # The quorum is lost for a minute.
      - {series: 'chatterbox_replica_leader{instance="r1"}', values: 1x10 0 1x8}
      - {series: 'chatterbox_replica_leader{instance="r2"}', values: 0x20}
      - {series: 'chatterbox_replica_archive_broken{instance="r1"}', values: 0x9 1x4 0x5}
      - {series: 'chatterbox_replica_archive_broken{instance="r2"}', values: 1x20}
    alert_rule_test:
      - {eval_time: 9m, alertname: ChatterboxArchiveBroken, exp_alerts: []}
      - eval_time: 11m
        alertname: ChatterboxArchiveBroken
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: The archiver is stopped or failing, or the archive is incomplete; chatterbox status shows the cause
              runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
      - {eval_time: 16m, alertname: ChatterboxArchiveBroken, exp_alerts: []}
  - name: a rollback
    interval: 1m
    input_series:
      - {series: 'chatterbox_replica_rolled_back{instance="r1"}', values: 0x4 1x4}
    alert_rule_test:
      - {eval_time: 4m, alertname: ChatterboxRolledBack, exp_alerts: []}
      - eval_time: 6m
        alertname: ChatterboxRolledBack
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: The cluster's disks were rolled back, and the changes that this undid exist only in the archive
              runbook: docs/operate/backup-reference.md#the-archive-is-behind-or-broken
