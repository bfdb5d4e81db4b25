{{- if .Values.scaling.enabled }}
{{- $namespace := .Values.scaling.namespace }}
# The rights that --provision-statefulset needs. The control plane runs under this service account.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-scaling
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "scaledSet" . }}]
    verbs: [get]
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ include "scaledSet" . }}]
    verbs: [patch]
  # For the addresses of new pods. To narrow it, list the pods' names under resourceNames.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-scaling
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .Release.Name }}-scaling
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}
    {{- if $namespace }}
    namespace: {{ .Release.Namespace }}
    {{- end }}
{{- end }}
