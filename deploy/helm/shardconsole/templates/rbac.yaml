{{- if .Values.scaling.enabled }}
{{- $namespace := .Values.scaling.namespace }}
# The rights that {{ if .Values.scaling.operator }}the resize command{{ else }}--provision-statefulset{{ end }} needs. The control plane runs under this service account.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  {{- with .Values.scaling.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-scaling
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
rules:
  {{- if .Values.scaling.operator }}
  {{- $isValkey := eq .Values.scaling.operator "valkey-operator" }}
  - apiGroups: [{{ ternary "valkey.io" "redis.redis.opstreelabs.in" $isValkey }}]
    resources: [{{ ternary "valkeyclusters" "redisclusters" $isValkey }}]
    resourceNames: [{{ .Values.scaling.resource | quote }}]
    verbs: [patch]
  {{- else }}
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
  {{- end }}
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
