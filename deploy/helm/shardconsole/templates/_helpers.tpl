{{/* Selector labels. The argument is a list of the root context and the component. */}}
{{- define "labels" -}}
app.kubernetes.io/name: {{ (first .).Release.Name | toYaml }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "clusterKeySecret" -}}
{{ .Values.nodes.clusterKeySecret | default (print .Release.Name "-cluster-key") }}
{{- end }}

{{- define "tlsSecret" -}}
{{ .Values.tls.secret | default (print .Release.Name "-tls") }}
{{- end }}

{{- define "scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end }}

{{- define "scaledSet" -}}
{{ ternary (print .Release.Name "-node") .Values.scaling.statefulSet .Values.nodes.enabled }}
{{- end }}

{{- define "nodeDomain" -}}
{{ .Release.Name }}-node.$(POD_NAMESPACE).svc
{{- end }}

{{- define "podDefaults" -}}
enableServiceLinks: false
{{- with .Values.image.pullSecret }}
imagePullSecrets:
  - name: {{ . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- end }}

{{- define "containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* Spreads a component over machines. The argument is that of "labels". */}}
{{- define "spread" -}}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "labels" . | nindent 14 }}
{{- end }}

{{/* The argument is that of "labels". */}}
{{- define "disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ (first .).Release.Name }}-{{ last . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "labels" . | nindent 6 }}
{{- end }}

{{/* The argument is a list of the root context, the port's name and the tries that a start may take. */}}
{{- define "probes" -}}
{{- $scheme := include "scheme" (first .) | upper -}}
startupProbe:
  httpGet:
    path: /live
    port: {{ index . 1 }}
    scheme: {{ $scheme }}
  periodSeconds: 5
  failureThreshold: {{ last . }}
livenessProbe:
  httpGet:
    path: /live
    port: {{ index . 1 }}
    scheme: {{ $scheme }}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet:
    path: /health
    port: {{ index . 1 }}
    scheme: {{ $scheme }}
  periodSeconds: 5
  timeoutSeconds: 3
{{- end }}

{{/* The argument is a list of the root context and the size. */}}
{{- define "volumeClaim" -}}
volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      {{- with (first .).Values.storageClass }}
      storageClassName: {{ . }}
      {{- end }}
      resources:
        requests:
          storage: {{ last . }}
{{- end }}

{{/* The argument is a list of the variable and the pod's field. */}}
{{- define "fieldVariable" -}}
- name: {{ first . }}
  valueFrom:
    fieldRef:
      fieldPath: {{ last . }}
{{- end }}

{{/* The argument is a list of the variable, the Secret and its key. */}}
{{- define "secretVariable" -}}
- name: {{ index . 0 }}
  valueFrom:
    secretKeyRef:
      name: {{ index . 1 }}
      key: {{ index . 2 }}
{{- end }}
