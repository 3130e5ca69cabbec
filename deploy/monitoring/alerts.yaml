# Alert rules for Prometheus. `runbook` names each alert's entry in the manual.
groups:
  - name: bluemarble
    rules:
      - alert: NoNodes
        expr: (count(up{job="bluemarble"}) or vector(0)) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'No node answers at the addresses in prometheus.yaml.'
          runbook: docs/operate/runbook.md#a-node-doesnt-run
      - alert: NodeDown
        # Prometheus keeps the last list of a drained node. So leaders say which nodes count, and without them all do.
        expr: >-
          (up{job="bluemarble"}
          and on (instance) label_replace(max by (node) (bluemarble_topology_node), "instance", "$1", "node", "(.+)")
          or up{job="bluemarble"} unless on () bluemarble_topology_node) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} doesn't answer."
          runbook: docs/operate/runbook.md#a-node-doesnt-run
      - alert: NotReady
        expr: bluemarble_ready == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} runs, but isn't ready."
          runbook: docs/operate/runbook.md#a-group-has-no-leader
      - alert: NoLeader
        expr: sum by (group) (bluemarble_group_role{role="leader"}) < 1
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: 'The group {{ $labels.group }} has no leader.'
          runbook: docs/operate/runbook.md#a-group-has-no-leader
      - alert: LeaderChanges
        expr: changes(bluemarble_group_term[10m]) > 5
        labels: { severity: warning }
        annotations:
          summary: 'The group {{ $labels.group }} elects leaders often.'
          runbook: docs/operate/runbook.md#leaders-change-often
      - alert: MemberBehind
        expr: bluemarble_group_member_lag_entries > 1000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.member }} is behind in {{ $labels.group }}.'
          runbook: docs/operate/runbook.md#a-copy-is-behind
      - alert: MemberHealing
        expr: bluemarble_group_role{role="healing"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} still recovers entries of {{ $labels.group }}.'
          runbook: docs/operate/runbook.md#a-folder-is-damaged
      - alert: NoPrimary
        expr: sum by (region) (bluemarble_copy_serving) < 1
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.region }} has no primary.'
          runbook: docs/operate/runbook.md#a-region-has-no-primary
      - alert: CopyUnhealthy
        expr: sum by (region) (bluemarble_copy_healthy) < 3
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.region }} has fewer than three healthy copies.'
          runbook: docs/operate/runbook.md#a-copy-is-behind
      - alert: CopyBehind
        expr: bluemarble_copy_lag_milliseconds > 5000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The copy of {{ $labels.region }} at {{ $labels.instance }} is behind.'
          runbook: docs/operate/runbook.md#a-copy-is-behind
      - alert: EntriesLost
        expr: delta(bluemarble_region_lost_entries[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.region }} lost entries in a failover.'
          runbook: docs/operate/runbook.md#a-region-lost-entries
      - alert: NodeDoubted
        expr: max by (node) (bluemarble_node_suspected_by_witnesses) > 2
        labels: { severity: warning }
        annotations:
          summary: "Most witnesses don't hear {{ $labels.node }}."
          runbook: docs/operate/runbook.md#a-node-doesnt-run
      - alert: CutOff
        expr: bluemarble_sees_majority == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} doesn't reach most of its witnesses."
          runbook: docs/operate/runbook.md#a-machine-is-cut-off
      - alert: SlowTicks
        expr: bluemarble_space_tick_max_milliseconds > 50
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Ticks of {{ $labels.region }} take long.'
          runbook: docs/operate/runbook.md#the-world-is-slow
      - alert: SlowProcess
        expr: bluemarble_loop_late_max_milliseconds > 50
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is late.'
          runbook: docs/operate/runbook.md#the-world-is-slow
      - alert: BusyProcess
        expr: rate(bluemarble_processor_seconds_total[2m]) > 0.7
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses over 70 % of a core.'
          runbook: docs/operate/runbook.md#the-world-is-slow
      - alert: Overloaded
        expr: bluemarble_space_load_stage > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.region }} is overloaded. `bluemarble status` says what helps.'
          runbook: docs/operate/runbook.md#a-region-is-overloaded
      - alert: NewcomersWait
        expr: bluemarble_space_waiting_players > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Players wait to enter {{ $labels.region }}.'
          runbook: docs/operate/runbook.md#a-region-is-overloaded
      - alert: CallsFail
        expr: rate(bluemarble_gateway_outcomes_total{outcome=~"unavailable|uncertain"}[1m]) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'Calls at {{ $labels.instance }} end as {{ $labels.outcome }}.'
          runbook: docs/operate/runbook.md#a-group-has-no-leader
      - alert: DiskFilling
        expr: bluemarble_disk_free_bytes < 2e9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has less than 2 GB of free disk.'
          runbook: docs/operate/runbook.md#a-disk-is-filling-up
      - alert: BackupBehind
        expr: time() - min by (log) (bluemarble_backup_timestamp_seconds) > 60
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The backup lacks the last minutes of {{ $labels.log }}.'
          runbook: docs/operate/runbook.md#the-backup-is-behind
      - alert: MapBehind
        expr: scalar(max(bluemarble_map_revision)) - bluemarble_map_revision > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has an old topology.'
          runbook: docs/operate/runbook.md#a-machine-is-cut-off
      - alert: Trouble
        expr: bluemarble_troubles > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} reports a trouble. Run `bluemarble status`.'
          runbook: docs/operate/runbook.md#the-first-five-minutes
