{{- if or .Values.config .Values.peers }}
# The control plane reads a change of these files without a restart.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-control-plane
data:
  {{- with .Values.config }}
  config.yaml: |
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.peers }}
  peers.yaml: |
    peers:
      {{- range . }}
      - name: {{ quote .name }}
        url: {{ quote .url }}
        keyFile: /etc/peer-keys/{{ .name }}
      {{- end }}
  {{- end }}
{{- end }}
