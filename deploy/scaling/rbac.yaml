# The rights that --provision-statefulset NAMESPACE/valkey needs. Apply this in the StatefulSet's namespace, with its name for "valkey",
# and run the control plane under the service account.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shardconsole
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shardconsole-scaling
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [valkey]
    verbs: [get]
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [valkey]
    verbs: [patch]
  # For the addresses of new pods. To narrow it, list valkey-0 to valkey-N under resourceNames.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shardconsole-scaling
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: shardconsole-scaling
subjects:
  - kind: ServiceAccount
    name: shardconsole
