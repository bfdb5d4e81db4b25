{{- if .Values.nodes.enabled }}
{{- $v := .Values.nodes }}
{{- $self := list . "node" }}
{{- $name := print .Release.Name "-node" }}
{{- $tls := .Values.tls.enabled }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and $installed (ne $tls (contains "--tls-ca=" (toJson $installed.spec))) }}
{{- fail (printf "The running nodes do not match tls.enabled=%t, and nodes with and without TLS cannot talk. Set tls.enabled=%t, or stop all nodes first: kubectl delete statefulset %s (its volumes stay)." $tls (not $tls) $name) }}
{{- end }}
{{- $running := and .Values.scaling.enabled $installed }}
{{- /* Leaving "replicas" out of a set that was installed with it would reset it to one pod. */}}
{{- $keepsCount := and $running (not (dig "metadata" "annotations" "shardconsole/replicas" "" $running)) }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "labels" $self | nindent 4 }}
spec:
  clusterIP: None
  # A node is ready only while it has a quorum, for which the nodes have to resolve each other's names.
  publishNotReadyAddresses: true
  selector:
    {{- include "labels" $self | nindent 4 }}
  ports:
    - name: client
      port: 7001
    - name: admin
      port: 7301
---
{{ include "disruptionBudget" $self }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- if .Values.scaling.enabled }}
  annotations:
    # "helm upgrade" keeps the running count.
    shardconsole/ignore-managers: helm
    {{- if not $keepsCount }}
    shardconsole/replicas: set by the control plane
    {{- end }}
  {{- end }}
spec:
  serviceName: {{ $name }}
  {{- /* An upgrade, a rollback or a sync must not undo a resize: that would stop nodes that hold data. */}}
  {{- if $keepsCount }}
  replicas: {{ $running.spec.replicas }}
  {{- else if not .Values.scaling.enabled }}
  replicas: {{ $v.replicas }}
  {{- end }}
  # The first node does not become ready before the other two run.
  podManagementPolicy: Parallel
  # Time for a restarted node to catch up before a rolling update stops the next one.
  minReadySeconds: 30
  selector:
    matchLabels:
      {{- include "labels" $self | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "labels" $self | nindent 8 }}
    spec:
      {{- include "podDefaults" . | nindent 6 }}
      automountServiceAccountToken: false
      {{- include "spread" $self | nindent 6 }}
      containers:
        - name: node
          image: {{ include "image" . }}
          # A pod that gets an empty volume replaces the dead member of its name.
          args:
            - node
            - --name=$(POD_NAME)
            - --bind=0.0.0.0
            - --announce=$(POD_NAME).{{ include "nodeDomain" . }}
            - --found=3
            {{- if .Values.scaling.enabled }}
            - --if-removed=rejoin
            {{- end }}
            {{- range until 3 }}
            - --seed={{ $name }}-{{ . }}.{{ include "nodeDomain" $ }}:7201
            {{- end }}
            - --data=/data/node
            - --cluster-key-file=/etc/shardconsole/cluster.key
            - --cpu-millicores=$(CPU_MILLICORES)
            - --control-plane={{ include "scheme" . }}://{{ .Release.Name }}-control-plane:5080
            {{- if $tls }}
            - --control-plane-certificate=/etc/tls/ca.crt
            - --tls-certificate=/etc/tls/tls.crt
            - --tls-key=/etc/tls/tls.key
            - --tls-ca=/etc/tls/ca.crt
            {{- else }}
            - --insecure=clear-text
            {{- end }}
          env:
            {{- include "fieldVariable" (list "POD_NAME" "metadata.name") | nindent 12 }}
            {{- include "fieldVariable" (list "POD_NAMESPACE" "metadata.namespace") | nindent 12 }}
            {{- $password := $v.passwordSecret | default (print .Release.Name "-client-password") }}
            {{- include "secretVariable" (list "SHARDCONSOLE_PASSWORD" $password "password") | nindent 12 }}
            - name: CPU_MILLICORES
              valueFrom:
                resourceFieldRef:
                  resource: requests.cpu
                  divisor: 1m
          ports:
            - name: client
              containerPort: 7001
            - name: peer
              containerPort: 7101
            - name: gossip
              containerPort: 7201
            - name: gossip-udp
              containerPort: 7201
              protocol: UDP
            - name: admin
              containerPort: 7301
          # A node loads all its data before it listens, so it gets an hour to start.
          {{- include "probes" (list . "admin" 720) | nindent 10 }}
          resources:
            {{- toYaml $v.resources | nindent 12 }}
          {{- include "containerSecurity" . | nindent 10 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: cluster-key
              mountPath: /etc/shardconsole
              readOnly: true
            - name: tmp
              mountPath: /tmp
            {{- if $tls }}
            - name: tls
              mountPath: /etc/tls
              readOnly: true
            {{- end }}
      volumes:
        - name: cluster-key
          secret:
            secretName: {{ include "clusterKeySecret" . }}
            defaultMode: 0440
        - name: tmp
          emptyDir: {}
        {{- if $tls }}
        - name: tls
          secret:
            secretName: {{ include "tlsSecret" . }}
            defaultMode: 0440
        {{- end }}
  {{- include "volumeClaim" (list . $v.storage) | nindent 2 }}
{{- end }}
