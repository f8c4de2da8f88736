apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: processor}
spec:
  scaleTargetRef: {kind: StatefulSet, name: processor}
  minReplicaCount: 3 # so that one processor may fail
  maxReplicaCount: 12 # the number of partitions
  triggers: # KEDA follows the trigger that asks for the most processors
    - type: prometheus
      metadata:
        serverAddress: http://prometheus-operated.monitoring:9090
        query: sum(likes_lag_records)
        threshold: "100000" # records per processor, which is less than a second of work
    - type: cpu # without this trigger, KEDA would see no lag while busy processors keep up, and would remove some
      metricType: Utilization
      metadata: {value: "70"}
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown: # slowly, because each change moves partitions
          stabilizationWindowSeconds: 1800
          policies: [{type: Pods, value: 1, periodSeconds: 600}]
