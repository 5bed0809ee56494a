# Alerts with their runbooks, tested by alerts.test.yml.
groups:
  - name: chatterbox
    rules:
      - alert: ChatterboxNoLeader
        expr: sum(chatterbox_replica_leader) == 0 or absent(chatterbox_replica_leader)
        for: 15s
        labels: {severity: page}
        annotations:
          summary: No leader, so nothing can be sent
          runbook: docs/runbooks/quorum-lost.md
      - alert: ChatterboxReplicaDown
        expr: up{job="replica"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not answer: the cluster tolerates one failure less"
          runbook: docs/runbooks/node-dead.md
      - alert: ChatterboxReplicaQuarantined
        expr: chatterbox_replica_quarantined == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is in quarantine because its files must not be used"
          runbook: docs/runbooks/replica-quarantined.md
      - alert: ChatterboxReplicaInTrouble
        expr: chatterbox_replica_in_trouble == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot apply an entry or has a damaged state, and has not resolved that"
          runbook: docs/runbooks/bug.md
      - alert: ChatterboxBug
        expr: max(chatterbox_replica_bugs) > 0
        labels: {severity: ticket}
        annotations:
          summary: Something fails alike on a majority of the replicas, which is a bug; the chat goes on
          runbook: docs/runbooks/bug.md
      - alert: ChatterboxDiskFull
        expr: chatterbox_replica_no_space == 1
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full: it accepts no new messages"
          runbook: docs/runbooks/disk-full.md
      - alert: ChatterboxGatewayDown
        expr: up{job="gateway"} == 0 or chatterbox_gateway_ready == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} serves no users"
          runbook: docs/runbooks/cannot-connect.md
      - alert: ChatterboxRefused
        expr: sum by (instance, why) (increase(chatterbox_gateway_refused_total{why=~"full|address|requests"}[10m])) > 100
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} refuses users because of a limit: {{ $labels.why }}"
          runbook: docs/runbooks/cannot-connect.md
      - alert: ChatterboxOverloaded
        expr: sum by (instance, queue) (rate(chatterbox_gateway_overloaded_total[1m])) > 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is overloaded: its queue of {{ $labels.queue }} is full"
          runbook: docs/runbooks/cannot-connect.md
      - alert: ChatterboxMembershipDown
        expr: up{job="membership"} == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The membership service does not answer, so a dead voter would not be replaced
          runbook: docs/runbooks/node-dead.md
      - alert: ChatterboxCertificateEnds
        expr: >-
          (chatterbox_replica_certificate_days_left or chatterbox_gateway_certificate_days_left
          or chatterbox_membership_certificate_days_left) < 7 >= 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value }} days: it was not renewed"
          runbook: docs/runbooks/certificate-ends.md
      - alert: ChatterboxCertificateEndsToday
        expr: >-
          (chatterbox_replica_certificate_days_left or chatterbox_gateway_certificate_days_left
          or chatterbox_membership_certificate_days_left) < 1
        labels: {severity: page}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired or expires today: new connections fail"
          runbook: docs/runbooks/certificate-ends.md
      - alert: ChatterboxReplicaBehind
        expr: scalar(max(chatterbox_replica_decided_slot)) - chatterbox_replica_applied_slot > 4096
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is more than 4096 slots behind"
          runbook: docs/runbooks/slow.md
      - alert: ChatterboxSlow
        expr: >-
          histogram_quantile(0.99, sum by (le)
          (rate(chatterbox_gateway_request_seconds_bucket{outcome="committed"}[5m]))) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: One message in a hundred takes more than a second
          runbook: docs/runbooks/slow.md
      - alert: ChatterboxLeadChangesHands
        expr: sum(increase(chatterbox_replica_elections_total[10m])) > 5
        labels: {severity: ticket}
        annotations:
          summary: The leader has changed more than five times in ten minutes
          runbook: docs/runbooks/slow.md
