# Settings of the chart. values.schema.json refuses names that are not here.

image:
  # Built by deploy/docker/Dockerfile; there is no public image yet.
  repository: halcyon
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

nameOverride: ""
fullnameOverride: ""
# The cluster's DNS domain.
clusterDomain: cluster.local
# Written by the processes as JSON, for log collectors; or text.
logFormat: json
# More options for the JVMs of nodes and routers, for instance "-XX:+UseZGC". By default the heap's size
# selects the garbage collector.
javaOptions: ""

cluster:
  # Addresses (HOST:7410) of nodes of other releases. This release then joins their cluster and never creates one.
  join: []
  # What a new cluster begins with. Changing these two later changes nothing.
  # 0: start with one. Shards split automatically, and never merge below a number given here.
  shards: 0
  replication: 3

# Nodes hold the data.
node:
  # Raft needs a majority of each shard's replicas: 3 nodes survive the loss of one.
  count: 3
  # One budget: half of it is the heap, a fifth RocksDB's cache, a twentieth its memtables, and the rest is
  # for direct buffers, threads and code.
  memoryMiB: 2048
  cpu:
    request: "1"
    # Empty: none, which is best for latency.
    limit: ""
  storage:
    # To raise it later, see "Enlarge the volumes" in docs/operate/kubernetes.md.
    size: 20Gi
    # Empty: the cluster's default class. Take one whose disks do not lie about fsync.
    className: ""
  # What becomes of the volumes when the chart is deleted, or nodes are taken away: Retain or Delete.
  volumesWhenDeleted: Retain
  volumesWhenScaled: Retain
  # SIGTERM moves the node's leaders to others within this many seconds, then it stops. 15 s later it is killed.
  drainSeconds: 30
  # Before that, a node whose pod is deleted keeps serving for up to this long while a shard would have no quorum
  # without it. 0: it does not wait.
  quorumWaitSeconds: 604800
  # Before an upgrade to a lower count a job moves all data off the nodes that go; if it cannot, the upgrade fails.
  # Give `helm upgrade` a --timeout as long as the wait. Tools that run this hook at the first install, too, as Argo CD
  # does, need it off until the cluster is there.
  scaleIn:
    enabled: true
    wait: 1h
  # For placement rules, for instance {region: eu}. Host, zone and region default to those of the pod's machine.
  labels: {}
  settings: {}
  # Merged over the pod template: anything that a pod has, for instance nodeSelector, tolerations or a sidecar.
  # Containers, volumes and variables are merged by name; the chart's containers are node, router and backup.
  podTemplate: {}

# Routers are stateless; clients connect to them.
router:
  replicas: 2
  memoryMiB: 1024
  # The isolation level of SQL transactions that name none: serializable, repeatable-read, or read-committed for
  # applications that never retry.
  defaultIsolation: serializable
  # Disk space for statements over more rows than there is memory for.
  spillMiB: 8192
  # The storage class of that space, for instance an encrypted one. Empty: the machine's disk, of which the pod
  # requests as much.
  spillClassName: ""
  cpu:
    request: "500m"
    limit: ""
  autoscaling:
    enabled: false
    minReplicas: 2
    maxReplicas: 10
    targetCPUUtilizationPercentage: 70
  # The region and zone whose replicas serve stale reads. Default: those of node.labels, or of the pod's machine.
  labels: {}
  settings: {}
  podTemplate: {}

# Where pods may stand: never two nodes on one machine; spread over zones as well as it goes.
topology:
  # required: a pod waits until there is a machine without one; preferred: it does not.
  antiAffinity: required
  zoneKey: topology.kubernetes.io/zone
  # DoNotSchedule or ScheduleAnyway.
  whenUnsatisfiable: ScheduleAnyway
  # Nodes ask the API server for their machine's zone and region, which needs a ClusterRole. Without this they know
  # them only from Kubernetes 1.35 on, and only with the default zoneKey.
  readNodeLabels: false

# The service that clients use: gRPC (7400), PostgreSQL (7432) and, only as a ClusterIP, HTTP (7480).
service:
  type: ClusterIP
  annotations: {}

# With destinations, routers have this account. With backup.enabled, the backup pods have it. In both cases the other
# servers have one without annotations.
serviceAccount:
  annotations: {}

# TLS of all connections that carry data. Without secrets of your own the chart makes an authority and certificates that
# hold ten years, and keeps them over upgrades and reinstalls.
tls:
  enabled: true
  # More names for the routers' certificate, for instance those of a load balancer.
  extraDnsNames: []
  extraIpAddresses: []
  # A Secret with ca.crt and ca.key that signs the certificates, for instance the CA of the release to join.
  caSecret: ""
  # Secrets with ca.crt, tls.crt and tls.key, as cert-manager writes them; give both or none. Common names: node, router.
  nodeSecret: ""
  routerSecret: ""
  # Or an issuer of cert-manager, which then makes and renews both. Whoever else it signs for can log in: use one of its own.
  issuer:
    name: ""
    kind: Issuer

users:
  # A Secret with an entry for each user, his password as its value. Each install and upgrade makes them so.
  secret: ""

# Only pods of the same namespace reach the routers, unless more peers (of NetworkPolicy) are named.
networkPolicy:
  enabled: true
  clientsFrom: []
  # The nodes and routers of the cluster's other releases.
  peersFrom: []
  # Empty, with metrics.serviceMonitor.enabled: the Prometheus operator's pods in any namespace.
  metricsFrom: []

# Where the routers write backups and feeds, by the name that SQL and the values below use. Only routers get these
# secrets and volumes. To change a location or a key, add a destination with another name.
destinations: {}
#  store:
#    location: s3://backups/shop     # or kafka://HOST:PORT/TOPIC-PREFIX; or, for a directory, only volumeClaim
#    volumeClaim: ""                 # must be ReadWriteMany
#    region: eu-central-1
#    endpoint: ""                    # of an object store other than Amazon's
#    secret: backup-store            # its entry `credentials` is an AWS credentials file, or Kafka's client properties
#    keySecret: backup-key           # its entry `key` encrypts backups (openssl rand -hex 32)

# Feed jobs by name. Each install and upgrade starts those that do not run. CANCEL JOB ends one.
feeds: {}
#  orders:
#    destination: events             # Kafka or a directory
#    path: orders                    # the topic, or a folder
#    database: ""                    # empty: the default database
#    tables: [public.orders]         # as in SQL
#    keys: user/                     # a prefix of the key-value store
#    initialScan: false
#    before: false

backup:
  # Recommended: the name of a destination. The routers then take the backups, and no backup pod runs. Each install and
  # upgrade starts that job, or applies changed values to it. CANCEL JOB ends it.
  destination: ""
  # Within the destination; empty: its root.
  path: ""
  every: 1d
  # Backs up continuously instead, for point-in-time restore. Needs a path or place of its own.
  continuous: false
  # Backups in between are incremental.
  fullEvery: 7d
  keep: 30d

  # All further values are for backups by pods, instead of a destination: one by a schedule, and another that restores
  # the newest into a cluster of its own.
  enabled: false
  schedule: "0 3 * * *"
  # s3://BUCKET/PATH; or a directory below /backups, which is the volume of volumeClaim.
  place: ""
  volumeClaim: ""
  # A Secret whose entries become environment variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION,
  # AWS_ENDPOINT_URL. Not needed if serviceAccount.annotations give the pods an identity of AWS.
  secret: ""
  # A Secret with the key that backups are encrypted with, in its entry `key` (openssl rand -hex 32).
  keySecret: ""
  # A backup or restore job that has not ended after this long fails, whether its pod has started or not.
  deadlineSeconds: 86400
  restoreDeadlineSeconds: 86400
  memoryMiB: 1024
  cpu:
    request: "500m"
    limit: ""
  verify:
    enabled: true
    schedule: "0 6 * * 0"
    deadlineSeconds: 86400
    # For the restored data: three times the size of a full backup.
    room: 20Gi
    # The storage class of that space. Empty: the machine's disk, of which the pod requests as much.
    className: ""
    memoryMiB: 2048
    cpu:
      request: "500m"
      limit: ""
  podTemplate: {}

metrics:
  # Of the Prometheus operator.
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
  rules:
    enabled: false
    labels: {}
  # A ConfigMap that Grafana's sidecar picks up.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"
