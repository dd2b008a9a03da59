# For the Prometheus operator; elsewhere what is under spec is a file of rules. MonitoringTest: only metrics, labels and words that exist,
# and a section of docs/troubleshooting.md for each alert. max by: where two processes of the operator run, both may tell of a maintenance.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: redis-maintenance-operator, namespace: cache }
spec:
  groups:
    - name: redis-maintenance
      rules:
        - alert: MaintenanceOverdue
          expr: max by (namespace, name) (redis_maintenance_overdue) == 1
          labels: { severity: warning }
          annotations:
            summary: "NodeMaintenance {{ $labels.namespace }}/{{ $labels.name }} keeps its node closed for longer than is usual."
            runbook: docs/troubleshooting.md#maintenanceoverdue
        - alert: MaintenanceStalled
          # refusing gates have an alert of their own, and a request that was given up waits for nobody
          expr: (max by (namespace, name) (redis_maintenance_stalled) == 1) unless on (namespace, name) redis_maintenance_phase{reason=~"GateRefused|GivenUp"}
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: "NodeMaintenance {{ $labels.namespace }}/{{ $labels.name }} does not go on until a person acts."
            runbook: docs/troubleshooting.md#maintenancestalled
        - alert: GateRefusing
          expr: (max by (namespace, name, gate) (redis_maintenance_gate_refusing) == 1) unless on (namespace, name) redis_maintenance_phase{reason="GivenUp"}
          for: 30m
          labels: { severity: info }
          annotations:
            summary: "Gate {{ $labels.gate }} has refused NodeMaintenance {{ $labels.namespace }}/{{ $labels.name }} for half an hour."
            runbook: docs/troubleshooting.md#gaterefusing
        - alert: SlotMoveWithoutProgress
          # The offset skips a move that has just begun. A "for" would add its time to the 15 minutes of the range.
          expr: >-
            (max by (namespace, name) (changes(redis_maintenance_progress_percent[15m])) == 0)
            and on (namespace, name) redis_maintenance_phase{reason=~"MovingSlots|TakingSlotsBack"}
            and on (namespace, name) (redis_maintenance_phase{reason=~"MovingSlots|TakingSlotsBack"} offset 15m)
          labels: { severity: warning }
          annotations:
            summary: "Slots of NodeMaintenance {{ $labels.namespace }}/{{ $labels.name }} are moving, but less than one percent of the data has arrived in the last 15 minutes."
            runbook: docs/troubleshooting.md#slotmovewithoutprogress
        - alert: DrainWaiting
          # EKS gives a drain 15 minutes, the others more (docs/drain-tools.md)
          expr: max by (namespace, target) (redis_maintenance_drain_waiting_seconds) > 600
          labels: { severity: warning }
          annotations:
            summary: "A drain, an eviction or a rolling update has waited for ten minutes until pods of namespace {{ $labels.namespace }} may leave {{ $labels.target }}. Drain tools have time limits."
            runbook: docs/troubleshooting.md#drainwaiting
        - alert: PlacementAtRisk
          # the next maintenance of a round often ends the risk
          expr: max by (namespace, target) (redis_maintenance_placement_at_risk) == 1
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: "Since a maintenance, a cluster in namespace {{ $labels.namespace }} would not survive the loss of {{ $labels.target }}."
            runbook: docs/troubleshooting.md#placementatrisk
        - alert: ClusterNotServing
          # these reasons do not show an outage
          expr: min by (namespace, protected_cluster) (redis_maintenance_cluster_serving{reason!~"ClusterUnread|NotACluster|NoPods"}) == 0
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: "Cluster {{ $labels.namespace }}/{{ $labels.protected_cluster }} does not serve all its slots."
            runbook: docs/troubleshooting.md#clusternotserving
        - alert: ClusterNotProtected
          # a cluster without running pods has nothing to lose
          expr: min by (namespace, protected_cluster) (redis_maintenance_cluster_protected{reason!="NoRunningPod"}) == 0
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: "Cluster {{ $labels.namespace }}/{{ $labels.protected_cluster }} has the annotation, but a drain would stop it without a handover."
            runbook: docs/troubleshooting.md#clusternotprotected
        - alert: ClusterNotDrainable
          # a maintenance has alerts of its own
          expr: min by (namespace, protected_cluster) (redis_maintenance_cluster_drainable{reason!~"MaintenanceRunning|MaintenanceStalled|NoPods"}) == 0
          for: 30m
          labels: { severity: warning }
          annotations:
            summary: "Cluster {{ $labels.namespace }}/{{ $labels.protected_cluster }} would hold the drain of one of its workers."
            runbook: docs/troubleshooting.md#clusternotdrainable
        - alert: ClusterNotResilient
          # a maintenance and an unreadable cluster have alerts of their own
          expr: min by (namespace, protected_cluster) (redis_maintenance_cluster_resilient{reason!~"MaintenanceRunning|MaintenanceStalled|NoPods|ClusterUnread"}) == 0
          for: 30m
          labels: { severity: warning }
          annotations:
            summary: "Cluster {{ $labels.namespace }}/{{ $labels.protected_cluster }} would not survive the failure of one worker or zone."
            runbook: docs/troubleshooting.md#clusternotresilient
        - alert: HandoverMissed
          expr: max(increase(redis_maintenance_missed_handovers_total[30m])) > 0
          labels: { severity: warning }
          annotations:
            summary: "A protected primary or last copy has stopped without a handover in the last half hour."
            runbook: docs/troubleshooting.md#handovermissed
        - alert: ReconcileErrors
          # still failing: nobody has to be told of an outage that is over
          expr: sum(increase(redis_maintenance_reconciliations_total{outcome="Failed"}[10m])) > 5 and sum(increase(redis_maintenance_reconciliations_total{outcome="Failed"}[2m])) > 0
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: "The operator's calls fail again and again; it tries on."
            runbook: docs/troubleshooting.md#reconcileerrors
        - alert: OperatorDown
          # there from the start of any process of the operator
          expr: absent(redis_maintenance_reconciliations_total)
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: "No process of redis-maintenance-operator is seen: no maintenance begins, and none ends."
            runbook: docs/troubleshooting.md#operatordown
