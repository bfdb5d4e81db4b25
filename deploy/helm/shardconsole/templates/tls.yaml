{{- if and .Values.tls.enabled (not .Values.tls.secret) }}
{{- $name := include "tlsSecret" . }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
type: kubernetes.io/tls
data:
  {{- with lookup "v1" "Secret" .Release.Namespace $name }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $hosts := list "localhost" (printf "*.%s-node.%s.svc" .Release.Name .Release.Namespace) }}
  {{- range list "control-plane" "node" }}
  {{- $service := print $.Release.Name "-" . }}
  {{- $inNamespace := print $service "." $.Release.Namespace }}
  {{- $hosts = concat $hosts (list $service $inNamespace (print $inNamespace ".svc") (print $inNamespace ".svc.cluster.local")) }}
  {{- end }}
  {{- $ca := genCA "ShardConsole CA" 3650 }}
  {{- $certificate := genSignedCert "ShardConsole" (list "127.0.0.1") $hosts 3650 $ca }}
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
