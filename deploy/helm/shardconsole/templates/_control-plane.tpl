{{/* The control plane's flags, as a map. An empty value leaves its flag out. */}}
{{- define "flags" -}}
{{- $v := .Values }}
bind: 0.0.0.0
data: /data/control-plane
name: {{ $v.name | default .Release.Name | quote }}
{{- if $v.tls.enabled }}
tls-certificate: /etc/tls/tls.crt
tls-key: /etc/tls/tls.key
{{- else }}
insecure: clear-text
{{- end }}
{{- if $v.nodes.enabled }}
{{- $seeds := list }}
{{- range until 3 }}
{{- $seeds = append $seeds (printf "%s-node-%d.%s:7301" $.Release.Name . (include "nodeDomain" $)) }}
{{- end }}
local-nodes: "0"
seed-admin: {{ join "," $seeds | quote }}
cluster-key-file: /etc/shardconsole/cluster.key
{{- if $v.tls.enabled }}
node-ca: /etc/tls/ca.crt
{{- end }}
{{- else }}
fleet: redis
redis: {{ required "valkey.address is empty. Set it to HOST:PORT of a server." $v.valkey.address | quote }}
redis-user: {{ $v.valkey.user | quote }}
allow-moves: {{ $v.allowMoves }}
{{- if $v.valkey.passwordSecret }}
redis-password-file: /etc/valkey-password/{{ $v.valkey.passwordKey | default "password" }}
{{- end }}
{{- if $v.valkey.caSecret }}
redis-ca: /etc/valkey-ca/ca.crt
{{- end }}
{{- if $v.valkey.certificateSecret }}
redis-certificate: /etc/valkey-certificate/tls.crt
redis-key: /etc/valkey-certificate/tls.key
{{- end }}
{{- end }}
{{- if $v.scaling.enabled }}
allow-scaling: true
{{- if not $v.scaling.operator }}
provision-statefulset: {{ $v.scaling.namespace | default "$(POD_NAMESPACE)" }}/{{ include "scaledSet" . }}
{{- else if or $v.nodes.enabled $v.allowMoves }}
{{- fail "scaling.operator leaves the slots to that operator. Turn off allowMoves and nodes.enabled." }}
{{- else }}
resize-command: /opt/shardconsole/scaling/{{ $v.scaling.operator }}
{{- end }}
min-primaries: {{ $v.scaling.minPrimaries | quote }}
max-primaries: {{ $v.scaling.maxPrimaries | quote }}
scale-in: {{ $v.scaling.scaleIn }}
{{- end }}
{{- if $v.database.urlSecret }}
announce: $(POD_IP)
{{- end }}
{{- if $v.oidc.issuer }}
oidc-issuer: {{ $v.oidc.issuer | quote }}
oidc-client-id: {{ required "oidc.issuer needs oidc.clientId." $v.oidc.clientId | quote }}
oidc-groups-claim: {{ $v.oidc.groupsClaim | quote }}
{{- range list "viewer" "operator" "administrator" }}
oidc-{{ . }}-groups: {{ get $v.oidc (print . "Groups") | join ";" | quote }}
{{- end }}
{{- if $v.oidc.clientSecret }}
oidc-client-secret-file: /etc/oidc/client-secret
{{- end }}
{{- end }}
{{- if $v.adminSecret }}
admin-password-file: /etc/admin/password
admin-key-file: /etc/admin/key
{{- end }}
{{- if $v.ingress.enabled }}
trusted-proxies: {{ join "," $v.ingress.trustedProxies | required "An Ingress needs ingress.trustedProxies: the controller's network, such as 10.244.0.0/16." | quote }}
{{- end }}
{{- if $v.config }}
config: /etc/config/config.yaml
config-prune: {{ $v.configPrune }}
{{- end }}
{{- if $v.peers }}
peers: /etc/config/peers.yaml
{{- end }}
{{- end }}

{{- define "args" -}}
{{- $flags := include "flags" . | fromYaml }}
{{- $args := list }}
{{- range $name, $value := $flags }}
{{- if $value }}
{{- $args = append $args (ternary (print "--" $name) (print "--" $name "=" $value) (kindIs "bool" $value)) }}
{{- end }}
{{- end }}
{{- concat $args .Values.extraArgs | toYaml }}
{{- end }}

{{/* The Secrets that the control plane mounts, by their folder under /etc. An empty value leaves its folder out. */}}
{{- define "secretFolders" -}}
{{- $v := .Values }}
{{- if not $v.nodes.enabled }}
valkey-password: {{ $v.valkey.passwordSecret | quote }}
valkey-ca: {{ $v.valkey.caSecret | quote }}
valkey-certificate: {{ $v.valkey.certificateSecret | quote }}
{{- end }}
{{- if $v.tls.enabled }}
tls: {{ include "tlsSecret" . | quote }}
{{- end }}
database-ca: {{ $v.database.caSecret | quote }}
oidc: {{ $v.oidc.clientSecret | quote }}
admin: {{ $v.adminSecret | quote }}
{{- if $v.peers }}
peer-keys: {{ required "peers need peerKeysSecret, with a viewer's key under each peer's name." $v.peerKeysSecret | quote }}
{{- end }}
{{- end }}
