apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shardconsole-control-plane
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: shardconsole
      app.kubernetes.io/component: control-plane
