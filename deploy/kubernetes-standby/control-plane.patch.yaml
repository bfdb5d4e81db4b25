# An instance needs neither a volume nor a stable name.
- op: replace
  path: /kind
  value: Deployment
- op: remove
  path: /spec/serviceName
- op: remove
  path: /spec/volumeClaimTemplates
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: data
    emptyDir: {}
- op: replace
  path: /spec/replicas
  value: 2
- op: add
  path: /spec/template/spec/affinity
  value:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: shardconsole
                app.kubernetes.io/component: control-plane
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --announce=$(POD_IP)
- op: add
  path: /spec/template/spec/containers/0/env/-
  value:
    name: POD_IP
    valueFrom:
      fieldRef:
        fieldPath: status.podIP
- op: add
  path: /spec/template/spec/containers/0/env/-
  value:
    name: SHARDCONSOLE_Database__Url
    valueFrom:
      secretKeyRef:
        name: shardconsole-database
        key: url
