# The guide for this chart is docs/how-to/kubernetes.md.

# The value for the "condition" of a dependency in a parent chart.
enabled: true

# Replaces "shareddb" in the names of the objects, RELEASE-shareddb. A later change starts a new, empty cluster.
nameOverride: ""

# The engine family, mysql, postgresql or mongodb. It cannot change after the installation.
engine: mysql

# The number of voters, 1 to 9. Three voters tolerate one failure, and five tolerate two.
# Change it with "helm upgrade". The command "kubectl scale" does not change the Raft membership.
voters: 3

# The number of read replicas. A replica serves reads and never votes.
replicas: 0

image:
  repository: shareddb
  # The default is the chart's appVersion, with the suffix "-postgresql" or "-mongodb" for those families.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

auth:
  # The account and the database that the first start creates. The default account is root or postgres.
  user: ""
  database: ""
  # The chart generates the password if this value is empty. Only the first installation reads it.
  password: ""
  # A Secret with the keys "password" and "cluster-secret", in place of the generated one. To rotate the cluster
  # secret, move it to the key "cluster-secret.previous" and store a new one.
  # With Argo CD or "helm template", set this value and tls.existingSecret. Otherwise, the second sync is refused.
  existingSecret: ""

tls:
  # A Secret with the keys "tls.crt", "tls.key" and "ca.crt", in place of the generated one. The certificate serves
  # database clients and the admin port. It must cover *.NAME-nodes.NAMESPACE.svc.CLUSTER_DOMAIN.
  existingSecret: ""

# SQL files for the first start of the cluster, as file name and content. They run in the order of their names.
# MongoDB has no such files.
initSql: {}

backup:
  # The times of day in UTC, such as "03:00" or "03:00,15:00", or "off".
  at: "03:00"
  keep: 7
  # A Secret whose key "passphrase" encrypts the backups.
  encryptionSecret: ""
  s3:
    # A bucket that gets each backup and the committed log, as s3://bucket/prefix.
    target: ""
    endpoint: ""
    region: us-east-1
    # A Secret with the keys "access-key" and "secret-key". Without it, the nodes use the role of their ServiceAccount.
    existingSecret: ""
    # A Secret whose key "ca.crt" holds the private certificate authority of the endpoint.
    caSecret: ""

# An existing ServiceAccount for the nodes, such as one with a role that may use the bucket.
serviceAccountName: ""

# Further settings from docs/reference/settings.md, such as ENGINE_MEMORY: 512MiB. A change restarts the pods.
settings:
  # The value of replicaSet in the URIs of MongoDB applications. Their drivers then connect to the pods' own names.
  # With off, drivers use only the addresses in their URI. The other families ignore this setting.
  REPLICA_SET_NAME: shareddb

# Further environment variables in the format of a container, for settings that come from a Secret.
extraEnv: []

persistence:
  # To change the size later, follow "Enlarge the volumes" in the guide.
  size: 10Gi
  storageClass: ""

resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi

service:
  type: ClusterIP
  # With 0, the port is 3307 for mysql, 5433 for postgresql and 27018 for mongodb.
  port: 0
  annotations: {}

# With "required", each voter needs its own machine. With "preferred", voters share a machine if necessary.
antiAffinity: preferred
nodeAffinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
clusterDomain: cluster.local

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 7071
  runAsGroup: 7071
  fsGroup: 7071
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

serviceMonitor:
  # The ServiceMonitor requires the Prometheus Operator. The job is called shareddb/NAMESPACE/NAME.
  enabled: false
  # Whether the ServiceMonitor comes with a PrometheusRule that has the alerts for this release.
  alerts: true
  # The labels by which Prometheus selects both objects, such as release: kube-prometheus-stack.
  labels: {}

networkPolicy:
  # The policy restricts the cluster port to the pods of this release.
  enabled: false
  # The peers that may use the client port and the admin port. An empty list admits all sources.
  clients: []
