# What each alert does and does not tell of, for promtool test rules (AlertsIT). The first line of a series is the 0th minute.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: overdue is told at once, one time for two processes of the operator, and ends with it
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_overdue{namespace="cache", name="patch", pod="a"}', values: '0 0 1 1 0 0' }
      - { series: 'redis_maintenance_overdue{namespace="cache", name="patch", pod="b"}', values: '0 0 1 1 0 0' }
    alert_rule_test:
      - { eval_time: 1m, alertname: MaintenanceOverdue, exp_alerts: [] }
      - eval_time: 3m
        alertname: MaintenanceOverdue
        exp_alerts:
          - exp_labels: { severity: warning, namespace: cache, name: patch }
            exp_annotations:
              summary: "NodeMaintenance cache/patch keeps its node closed for longer than is usual."
              runbook: docs/troubleshooting.md#maintenanceoverdue
      - { eval_time: 5m, alertname: MaintenanceOverdue, exp_alerts: [] }

  - name: stalled is told after five minutes, a gate that refuses after half an hour and by its name
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_stalled{namespace="cache", name="patch"}', values: '1x40' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="patch", reason="PodNotFound"}', values: '1x40' }
      - { series: 'redis_maintenance_stalled{namespace="cache", name="refused"}', values: '1x40' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="refused", reason="GateRefused"}', values: '1x40' }
      - { series: 'redis_maintenance_gate_refusing{namespace="cache", name="refused", gate="QuorumSafe"}', values: '1x40' }
    alert_rule_test:
      - { eval_time: 4m, alertname: MaintenanceStalled, exp_alerts: [] }
      - eval_time: 6m
        alertname: MaintenanceStalled
        exp_alerts:
          - exp_labels: { severity: warning, namespace: cache, name: patch }
            exp_annotations:
              summary: "NodeMaintenance cache/patch does not go on until a person acts."
              runbook: docs/troubleshooting.md#maintenancestalled
      - { eval_time: 29m, alertname: GateRefusing, exp_alerts: [] }
      - eval_time: 31m
        alertname: GateRefusing
        exp_alerts:
          - exp_labels: { severity: info, namespace: cache, name: refused, gate: QuorumSafe }
            exp_annotations:
              summary: "Gate QuorumSafe has refused NodeMaintenance cache/refused for half an hour."
              runbook: docs/troubleshooting.md#gaterefusing

  - name: a request that was given up is told of by neither, and one beside it that waits is
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_stalled{namespace="cache", name="over"}', values: '1x40' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="over", reason="GivenUp"}', values: '1x40' }
      - { series: 'redis_maintenance_gate_refusing{namespace="cache", name="over", gate="QuorumSafe"}', values: '1x40' }
      - { series: 'redis_maintenance_stalled{namespace="shop", name="over"}', values: '1x40' }
      - { series: 'redis_maintenance_phase{namespace="shop", name="over", reason="PodNotFound"}', values: '1x40' }
    alert_rule_test:
      - eval_time: 35m
        alertname: MaintenanceStalled
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, name: over }
            exp_annotations:
              summary: "NodeMaintenance shop/over does not go on until a person acts."
              runbook: docs/troubleshooting.md#maintenancestalled
      - { eval_time: 35m, alertname: GateRefusing, exp_alerts: [] }

  - name: a drain that waits is told of, and neither one that has just begun nor one whose pods may go by now
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_drain_waiting_seconds{namespace="cache", target="node/worker-1", instance="a"}', values: '0+60x30' }
      - { series: 'redis_maintenance_drain_waiting_seconds{namespace="cache", target="node/worker-1", instance="b"}', values: '0+60x30' }
      - { series: 'redis_maintenance_drain_waiting_seconds{namespace="cache", target="node/worker-2"}', values: '0+60x8 _x20' }
    alert_rule_test:
      - { eval_time: 9m, alertname: DrainWaiting, exp_alerts: [] }
      - eval_time: 11m
        alertname: DrainWaiting
        exp_alerts:
          - exp_labels: { severity: warning, namespace: cache, target: node/worker-1 }
            exp_annotations:
              summary: "A drain, an eviction or a rolling update has waited for ten minutes until pods of namespace cache may leave node/worker-1. Drain tools have time limits."
              runbook: docs/troubleshooting.md#drainwaiting

  - name: a move that hangs is told of, and neither a slow one nor one that is over
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_progress_percent{namespace="cache", name="slow"}', values: '0+1x40' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="slow", reason="MovingSlots"}', values: '1x40' }
      - { series: 'redis_maintenance_progress_percent{namespace="cache", name="over"}', values: '100x40' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="over", reason="InMaintenance"}', values: '1x40' }
      - { series: 'redis_maintenance_progress_percent{namespace="cache", name="hung"}', values: '0x40' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="hung", reason="TakingSlotsBack"}', values: '1x40' }
    alert_rule_test:
      - { eval_time: 14m, alertname: SlotMoveWithoutProgress, exp_alerts: [] }
      - eval_time: 20m
        alertname: SlotMoveWithoutProgress
        exp_alerts:
          - exp_labels: { severity: warning, namespace: cache, name: hung }
            exp_annotations:
              summary: "Slots of NodeMaintenance cache/hung are moving, but less than one percent of the data has arrived in the last 15 minutes."
              runbook: docs/troubleshooting.md#slotmovewithoutprogress

  - name: a move that stops halfway fires 15 minutes later and until it continues, also if the operator pod is replaced
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_progress_percent{namespace="cache", name="patch", pod="a"}', values: '0+5x10 50x6 stale' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="patch", reason="MovingSlots", pod="a"}', values: '1x17 stale' }
      - { series: 'redis_maintenance_progress_percent{namespace="cache", name="patch", pod="b"}', values: '_x18 50x12 55+5x5' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="patch", reason="MovingSlots", pod="b"}', values: '_x18 1x18' }
    alert_rule_test:
      - { eval_time: 23m, alertname: SlotMoveWithoutProgress, exp_alerts: [] }
      - eval_time: 25m
        alertname: SlotMoveWithoutProgress
        exp_alerts:
          - exp_labels: { severity: warning, namespace: cache, name: patch }
            exp_annotations:
              summary: "Slots of NodeMaintenance cache/patch are moving, but less than one percent of the data has arrived in the last 15 minutes."
              runbook: docs/troubleshooting.md#slotmovewithoutprogress
      - { eval_time: 31m, alertname: SlotMoveWithoutProgress, exp_alerts: [] }

  - name: the wait before a move does not count towards its 15 minutes
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_progress_percent{namespace="cache", name="patch"}', values: '0x40' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="patch", reason="WaitingForTurn"}', values: '1x19 stale' }
      - { series: 'redis_maintenance_phase{namespace="cache", name="patch", reason="MovingSlots"}', values: '_x20 1x20' }
    alert_rule_test:
      - { eval_time: 34m, alertname: SlotMoveWithoutProgress, exp_alerts: [] }
      - eval_time: 35m
        alertname: SlotMoveWithoutProgress
        exp_alerts:
          - exp_labels: { severity: warning, namespace: cache, name: patch }
            exp_annotations:
              summary: "Slots of NodeMaintenance cache/patch are moving, but less than one percent of the data has arrived in the last 15 minutes."
              runbook: docs/troubleshooting.md#slotmovewithoutprogress

  - name: a call that failed once is nothing; when they go on failing it is told
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_reconciliations_total{outcome="Failed", pod="a"}', values: '0x5 1x20 2+1x20' }
    alert_rule_test:
      - { eval_time: 20m, alertname: ReconcileErrors, exp_alerts: [] }
      - eval_time: 45m
        alertname: ReconcileErrors
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "The operator's calls fail again and again; it tries on."
              runbook: docs/troubleshooting.md#reconcileerrors

  - name: nothing is told of an outage of two minutes, neither meanwhile nor when it is over
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_reconciliations_total{outcome="Failed", pod="a"}', values: '0x5 5 10x30' }
    alert_rule_test:
      - { eval_time: 8m, alertname: ReconcileErrors, exp_alerts: [] }
      - { eval_time: 10m, alertname: ReconcileErrors, exp_alerts: [] }
      - { eval_time: 12m, alertname: ReconcileErrors, exp_alerts: [] }
      - { eval_time: 14m, alertname: ReconcileErrors, exp_alerts: [] }
      - { eval_time: 16m, alertname: ReconcileErrors, exp_alerts: [] }

  - name: an operator that is seen is not down, and one that is not seen for five minutes is
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_reconciliations_total{outcome="Failed", pod="a"}', values: '0x10 _x20' }
    alert_rule_test:
      - { eval_time: 10m, alertname: OperatorDown, exp_alerts: [] }
      - eval_time: 25m
        alertname: OperatorDown
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "No process of redis-maintenance-operator is seen: no maintenance begins, and none ends."
              runbook: docs/troubleshooting.md#operatordown

  - name: a placement at risk is told after ten minutes, once for two processes, and until it is safe again
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_placement_at_risk{namespace="cache", target="node/worker-1", pod="a"}', values: '1x20 stale' }
      - { series: 'redis_maintenance_placement_at_risk{namespace="cache", target="node/worker-1", pod="b"}', values: '1x20 stale' }
    alert_rule_test:
      - { eval_time: 9m, alertname: PlacementAtRisk, exp_alerts: [] }
      - eval_time: 11m
        alertname: PlacementAtRisk
        exp_alerts:
          - exp_labels: { severity: warning, namespace: cache, target: node/worker-1 }
            exp_annotations:
              summary: "Since a maintenance, a cluster in namespace cache would not survive the loss of node/worker-1."
              runbook: docs/troubleshooting.md#placementatrisk
      - { eval_time: 22m, alertname: PlacementAtRisk, exp_alerts: [] }

  - name: an unprotected cluster is told after ten minutes, also if the reason changes, but not one without pods
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_cluster_protected{namespace="shop", protected_cluster="cache", reason="WebhookMissing"}', values: '0x5 stale' }
      - { series: 'redis_maintenance_cluster_protected{namespace="shop", protected_cluster="cache", reason="WebhookUnreachable"}', values: '_x6 0x9 stale' }
      - { series: 'redis_maintenance_cluster_protected{namespace="shop", protected_cluster="paused", reason="NoRunningPod"}', values: '0x20' }
      - { series: 'redis_maintenance_cluster_protected{namespace="shop", protected_cluster="queue", reason="HeldByWebhook"}', values: '1x20' }
    alert_rule_test:
      - { eval_time: 9m, alertname: ClusterNotProtected, exp_alerts: [] }
      - eval_time: 11m
        alertname: ClusterNotProtected
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, protected_cluster: cache }
            exp_annotations:
              summary: "Cluster shop/cache has the annotation, but a drain would stop it without a handover."
              runbook: docs/troubleshooting.md#clusternotprotected
      - { eval_time: 18m, alertname: ClusterNotProtected, exp_alerts: [] }

  - name: a cluster that would hold a drain is told after half an hour, but not one in maintenance
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_cluster_drainable{namespace="shop", protected_cluster="cache", reason="InsufficientCapacity"}', values: '0x40' }
      - { series: 'redis_maintenance_cluster_drainable{namespace="shop", protected_cluster="queue", reason="MaintenanceRunning"}', values: '0x40' }
    alert_rule_test:
      - { eval_time: 29m, alertname: ClusterNotDrainable, exp_alerts: [] }
      - eval_time: 31m
        alertname: ClusterNotDrainable
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, protected_cluster: cache }
            exp_annotations:
              summary: "Cluster shop/cache would hold the drain of one of its workers."
              runbook: docs/troubleshooting.md#clusternotdrainable

  - name: a cluster that would not survive a worker is told after half an hour, but not one in maintenance or one that was repaired
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_cluster_resilient{namespace="shop", protected_cluster="cache", reason="ShardOnOneWorker"}', values: '0x40' }
      - { series: 'redis_maintenance_cluster_resilient{namespace="shop", protected_cluster="queue", reason="MaintenanceRunning"}', values: '0x40' }
      - { series: 'redis_maintenance_cluster_resilient{namespace="shop", protected_cluster="store", reason="ShardOnOneWorker"}', values: '0x5 stale' }
    alert_rule_test:
      - { eval_time: 29m, alertname: ClusterNotResilient, exp_alerts: [] }
      - eval_time: 31m
        alertname: ClusterNotResilient
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, protected_cluster: cache }
            exp_annotations:
              summary: "Cluster shop/cache would not survive the failure of one worker or zone."
              runbook: docs/troubleshooting.md#clusternotresilient

  - name: an outage is told after five minutes, but not a cluster that cannot be read
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_cluster_serving{namespace="shop", protected_cluster="cache", reason="ClusterDown"}', values: '0x10' }
      - { series: 'redis_maintenance_cluster_serving{namespace="shop", protected_cluster="queue", reason="ClusterUnread"}', values: '0x10' }
    alert_rule_test:
      - { eval_time: 4m, alertname: ClusterNotServing, exp_alerts: [] }
      - eval_time: 6m
        alertname: ClusterNotServing
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, protected_cluster: cache }
            exp_annotations:
              summary: "Cluster shop/cache does not serve all its slots."
              runbook: docs/troubleshooting.md#clusternotserving

  - name: a missed handover is told at once, one time for two processes, and for half an hour
    interval: 1m
    input_series:
      - { series: 'redis_maintenance_missed_handovers_total{pod="a"}', values: '0x4 1x40' }
      - { series: 'redis_maintenance_missed_handovers_total{pod="b"}', values: '0x4 1x40' }
    alert_rule_test:
      - { eval_time: 4m, alertname: HandoverMissed, exp_alerts: [] }
      - eval_time: 6m
        alertname: HandoverMissed
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "A protected primary or last copy has stopped without a handover in the last half hour."
              runbook: docs/troubleshooting.md#handovermissed
      - { eval_time: 40m, alertname: HandoverMissed, exp_alerts: [] }
