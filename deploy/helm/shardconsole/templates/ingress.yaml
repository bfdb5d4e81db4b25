{{- with .Values.ingress }}
{{- if .enabled }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $.Release.Name }}
  {{- $backend := ternary (dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS") dict $.Values.tls.enabled }}
  {{- with merge dict .annotations $backend }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- if .tlsSecret }}
  tls:
    - hosts: [{{ quote .host }}]
      secretName: {{ .tlsSecret }}
  {{- else if and .requireTls $.Values.tls.enabled }}
  {{- fail "An Ingress without ingress.tlsSecret would send passwords in clear text. Name the Secret with its certificate, or set ingress.requireTls=false if TLS ends elsewhere." }}
  {{- end }}
  rules:
    - host: {{ required "An Ingress needs ingress.host, such as shards.example.com." .host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $.Release.Name }}-control-plane
                port:
                  name: console
{{- end }}
{{- end }}
