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
              summary: Something fails alike on a majority of the replicas, which is a bug; the chat goes on
              runbook: docs/runbooks/bug.md
      - eval_time: 9m
        alertname: ChatterboxReplicaInTrouble
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations:
              summary: a cannot apply an entry or has a damaged state, and has not resolved that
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
              summary: No leader, so nothing can be sent
              runbook: docs/runbooks/quorum-lost.md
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
              summary: "a does not answer: the cluster tolerates one failure less"
              runbook: docs/runbooks/node-dead.md
      - eval_time: 9m
        alertname: ChatterboxReplicaQuarantined
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations:
              summary: a is in quarantine because its files must not be used
              runbook: docs/runbooks/replica-quarantined.md
      - eval_time: 9m
        alertname: ChatterboxDiskFull
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations:
              summary: "The disk of a is nearly full: it accepts no new messages"
              runbook: docs/runbooks/disk-full.md
      - eval_time: 9m
        alertname: ChatterboxReplicaBehind
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations:
              summary: a is more than 4096 slots behind
              runbook: docs/runbooks/slow.md
      - eval_time: 9m
        alertname: ChatterboxSlow
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: One message in a hundred takes more than a second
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
              summary: "The service certificate of a expires in 6 days: it was not renewed"
              runbook: docs/runbooks/certificate-ends.md
      - eval_time: 1m
        alertname: ChatterboxCertificateEndsToday
        exp_alerts:
          - exp_labels: {severity: page, instance: g, certificate: public}
            exp_annotations:
              summary: "The public certificate of g has expired or expires today: new connections fail"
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
              summary: "g2 is overloaded: its queue of requests is full"
              runbook: docs/runbooks/cannot-connect.md
      - eval_time: 9m
        alertname: ChatterboxGatewayDown
        exp_alerts:
          - exp_labels: {severity: page, job: gateway, instance: g1}
            exp_annotations:
              summary: g1 serves no users
              runbook: docs/runbooks/cannot-connect.md
          - exp_labels: {severity: page, job: gateway, instance: g2}
            exp_annotations:
              summary: g2 serves no users
              runbook: docs/runbooks/cannot-connect.md
      - eval_time: 9m
        alertname: ChatterboxRefused
        exp_alerts:
          - exp_labels: {severity: ticket, instance: g2, why: address}
            exp_annotations:
              summary: "g2 refuses users because of a limit: address"
              runbook: docs/runbooks/cannot-connect.md
      - eval_time: 9m
        alertname: ChatterboxMembershipDown
        exp_alerts:
          - exp_labels: {severity: ticket, job: membership, instance: m}
            exp_annotations:
              summary: The membership service does not answer, so a dead voter would not be replaced
              runbook: docs/runbooks/node-dead.md
