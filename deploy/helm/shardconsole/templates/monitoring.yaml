{{- if .Values.monitoring.enabled }}
{{- $ports := dict "control-plane" "console" }}
{{- if .Values.nodes.enabled }}
{{- $_ := set $ports "node" "admin" }}
{{- end }}
{{- range $component, $port := $ports }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $.Release.Name }}-{{ $component }}
  labels:
    {{- toYaml $.Values.monitoring.labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "labels" (list $ $component) | nindent 6 }}
  endpoints:
    - port: {{ $port }}
      interval: 15s
      {{- if $.Values.tls.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ $.Release.Name }}-control-plane
        ca:
          secret:
            name: {{ include "tlsSecret" $ }}
            key: ca.crt
      {{- end }}
      relabelings:
        # The rules and the dashboards select by this name.
        - targetLabel: job
          replacement: shardconsole-{{ $component }}
        {{- if and $.Values.database.urlSecret (eq $component "control-plane") }}
        # A standby forwards /metrics. Equal targets are merged, so the Service is scraped once.
        - targetLabel: __address__
          replacement: {{ $.Release.Name }}-control-plane.{{ $.Release.Namespace }}.svc:5080
        - action: labeldrop
          regex: pod|container|__meta_.+
        {{- end }}
---
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- toYaml .Values.monitoring.labels | nindent 4 }}
spec:
  {{- .Files.Get (ternary "files/alerts.yaml" "files/valkey-alerts.yaml" .Values.nodes.enabled) | nindent 2 }}
{{- end }}
