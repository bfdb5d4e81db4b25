{{- $v := .Values }}
{{- $self := list . "control-plane" }}
{{- $name := print .Release.Name "-control-plane" }}
{{- $secrets := include "secretFolders" . | fromYaml }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "labels" $self | nindent 4 }}
spec:
  selector:
    {{- include "labels" $self | nindent 4 }}
  ports:
    - name: console
      port: 5080
      appProtocol: {{ include "scheme" . }}
{{- if $v.database.urlSecret }}
---
{{ include "disruptionBudget" $self }}
{{- end }}
---
apiVersion: apps/v1
kind: {{ if $v.database.urlSecret }}Deployment{{ else }}StatefulSet{{ end }}
metadata:
  name: {{ $name }}
spec:
  {{- if $v.database.urlSecret }}
  replicas: {{ $v.database.instances }}
  {{- else }}
  serviceName: {{ $name }}
  # Exactly one. The cluster keeps serving while it is down.
  replicas: 1
  {{- end }}
  selector:
    matchLabels:
      {{- include "labels" $self | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "labels" $self | nindent 8 }}
    spec:
      {{- include "podDefaults" . | nindent 6 }}
      automountServiceAccountToken: {{ $v.scaling.enabled }}
      {{- if $v.scaling.enabled }}
      serviceAccountName: {{ .Release.Name }}
      {{- end }}
      {{- if $v.database.urlSecret }}
      {{- include "spread" $self | nindent 6 }}
      {{- end }}
      containers:
        - name: control-plane
          image: {{ include "image" . }}
          args:
            {{- include "args" . | nindent 12 }}
          env:
            {{- include "fieldVariable" (list "POD_NAMESPACE" "metadata.namespace") | nindent 12 }}
            {{- with $v.database.urlSecret }}
            {{- include "fieldVariable" (list "POD_IP" "status.podIP") | nindent 12 }}
            {{- include "secretVariable" (list "SHARDCONSOLE_Database__Url" . "url") | nindent 12 }}
            {{- end }}
            {{- if $v.database.caSecret }}
            - name: PGSSLROOTCERT
              value: /etc/database-ca/ca.crt
            {{- end }}
            {{- if and $v.scaling.enabled $v.scaling.operator }}
            - name: RESIZE_RESOURCE
              value: {{ $v.scaling.namespace | default "$(POD_NAMESPACE)" }}/{{ $v.scaling.resource }}
            {{- end }}
            {{- if $v.ingress.enabled }}
            - name: SHARDCONSOLE_Webhooks__PublicUrl
              value: http{{ if $v.ingress.tlsSecret }}s{{ end }}://{{ $v.ingress.host }}
            {{- end }}
          {{- with $v.envSecret }}
          envFrom:
            - secretRef:
                name: {{ . }}
          {{- end }}
          ports:
            - name: console
              containerPort: 5080
          {{- include "probes" (list . "console" 120) | nindent 10 }}
          resources:
            {{- toYaml $v.resources | nindent 12 }}
          {{- include "containerSecurity" . | nindent 10 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- if $v.nodes.enabled }}
            - name: cluster-key
              mountPath: /etc/shardconsole
              readOnly: true
            {{- end }}
            {{- if or $v.config $v.peers }}
            - name: config
              mountPath: /etc/config
              readOnly: true
            {{- end }}
            {{- range $folder, $secret := $secrets }}
            {{- if $secret }}
            - name: {{ $folder }}
              mountPath: /etc/{{ $folder }}
              readOnly: true
            {{- end }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if $v.database.urlSecret }}
        - name: data
          emptyDir: {}
        {{- end }}
        {{- if $v.nodes.enabled }}
        - name: cluster-key
          secret:
            secretName: {{ include "clusterKeySecret" . }}
            defaultMode: 0440
        {{- end }}
        {{- if or $v.config $v.peers }}
        - name: config
          configMap:
            name: {{ $name }}
        {{- end }}
        {{- range $folder, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $folder }}
          secret:
            secretName: {{ $secret }}
            defaultMode: 0440
        {{- end }}
        {{- end }}
  {{- if not $v.database.urlSecret }}
  {{- include "volumeClaim" (list . $v.storage) | nindent 2 }}
  {{- end }}
