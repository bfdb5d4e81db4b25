# By default the chart runs one control plane that watches an existing Valkey or Redis Cluster.
# A value that ends in "Secret" names a Secret that you create in the release's namespace.

image:
  # Where you pushed the image of deploy/Dockerfile.
  repository: shardconsole
  # Empty: the chart's version.
  tag: ""
  pullSecret: ""

# The cluster's name in the console and in alerts. Empty: the release's name.
name: ""

# TLS of the console, and of all ports of ShardConsole's own nodes.
tls:
  # false sends passwords, API keys, the cluster key and the nodes' data in clear text.
  enabled: true
  # Keys "tls.crt", "tls.key" and "ca.crt". The certificate has to name RELEASE-control-plane, and for the own nodes
  # *.RELEASE-node.NAMESPACE.svc. Empty: the chart creates RELEASE-tls once. Argo CD and "helm template" would create another each
  # time, so name your own there.
  secret: ""

valkey:
  # HOST:PORT of any server, or of a Service in front of them. rediss://HOST:PORT turns on TLS.
  address: valkey:6379
  # The ACL user. Empty: the default user.
  user: ""
  # The Secret with the password, and its key. Bitnami's charts use "valkey-password" or "redis-password".
  passwordSecret: ""
  passwordKey: password
  # Key "ca.crt". Turns on TLS.
  caSecret: ""
  # Keys "tls.crt" and "tls.key" of a client certificate.
  certificateSecret: ""

# Lets approved plans move slots. Some operators undo such moves: read docs/operations/redis-and-valkey.md first.
allowMoves: false

# Lets approved plans resize the cluster, and creates the RBAC for that. With a StatefulSet it includes allowMoves.
scaling:
  enabled: false
  # "valkey-operator" or "ot-operator" resizes that operator's resource instead of a StatefulSet. The operator then moves the slots.
  operator: ""
  # The name of its ValkeyCluster or RedisCluster.
  resource: valkey
  # Not used with nodes.enabled, where the chart's own nodes are scaled.
  statefulSet: valkey
  # The namespace of the StatefulSet or the resource. Empty: the release's.
  namespace: ""
  minPrimaries: 3
  maxPrimaries: 32
  scaleIn: false
  # For a cloud identity, such as eks.amazonaws.com/role-arn.
  serviceAccountAnnotations: {}

# Keeps the state in your PostgreSQL instead of a volume. All instances but one are standbys.
database:
  # Key "url", as postgresql://USER:PASSWORD@HOST/NAME. The server's certificate is verified unless the URL has another sslmode.
  urlSecret: ""
  # Key "ca.crt", for a server certificate of a private CA.
  caSecret: ""
  instances: 2

# Single sign-on. Register https://HOST/sso/callback at the provider.
oidc:
  issuer: ""
  clientId: ""
  # Key "client-secret".
  clientSecret: ""
  groupsClaim: groups
  viewerGroups: []
  operatorGroups: []
  administratorGroups: []

# Keys "password" and "key" of the first administrator. Empty: the log has a one-time link.
adminSecret: ""

ingress:
  enabled: false
  host: ""
  className: ""
  # The controller has to reach the console over HTTPS. The annotation for ingress-nginx is set already.
  annotations: {}
  tlsSecret: ""
  # false allows an Ingress without tlsSecret, for example if a load balancer holds the certificate.
  requireTls: true
  # The networks of the ingress controller's pods, such as 10.244.0.0/16. Their forwarded headers are trusted.
  trustedProxies: []

# A ServiceMonitor and a PrometheusRule. They need the Prometheus Operator.
monitoring:
  enabled: false
  # Labels by which your Prometheus selects them.
  labels: {}

# The content of a configuration file: settings, policies, windows, constraints, events and webhooks.
# Write fourEyes: "off" in quotes, or Helm turns it into false.
config: {}
# Also removes what "config" does not name.
configPrune: false
# Its keys become variables, such as the ${SLACK_URL} of a webhook in "config", or SHARDCONSOLE_ options.
envSecret: ""

# Other clusters' consoles, each with a name and a url.
peers: []
# Holds a viewer's key of each peer, under the peer's name.
peerKeysSecret: ""

# Further flags of the control plane.
extraArgs: []
storage: 10Gi
storageClass: ""
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

# Runs ShardConsole's own nodes instead of watching a Valkey or Redis Cluster.
nodes:
  enabled: false
  # With scaling.enabled, a new cluster starts with scaling.minPrimaries instead.
  replicas: 3
  # Key "cluster.key". Empty: RELEASE-cluster-key.
  clusterKeySecret: ""
  # Key "password", for Redis clients. Empty: RELEASE-client-password.
  passwordSecret: ""
  storage: 10Gi
  # The CPU request is a node's capacity for planning.
  resources:
    requests:
      cpu: "1"
      memory: 2Gi
    limits:
      memory: 2Gi
