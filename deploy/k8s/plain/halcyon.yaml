# What the chart renders as release `halcyon`; not to be edited. After a change of the chart:
# mvn -pl chaos-tests -am test -Dtest=PlainManifestsTest -Dhalcyon.rewrite=true -Dsurefire.failIfNoSpecifiedTests=false
---
# Source: halcyon/templates/networkpolicy.yaml
# Nodes talk to nodes and routers only.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: halcyon-node
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: node
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: halcyon
      app.kubernetes.io/instance: halcyon
      app.kubernetes.io/component: node
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: halcyon
              app.kubernetes.io/instance: halcyon
              app.kubernetes.io/component: node
      ports:
        - {port: 7410, protocol: TCP}
        - {port: 7411, protocol: TCP}
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: halcyon
              app.kubernetes.io/instance: halcyon
              app.kubernetes.io/component: router
      ports:
        - {port: 7410, protocol: TCP}
---
# Source: halcyon/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: halcyon-router
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: router
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: halcyon
      app.kubernetes.io/instance: halcyon
      app.kubernetes.io/component: router
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
      ports:
        - {port: 7400, protocol: TCP}
        - {port: 7432, protocol: TCP}
        - {port: 7480, protocol: TCP}
---
# Source: halcyon/templates/availability.yaml
# One node at a time: with replication 3 a shard must not lose two of its replicas.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: halcyon-node
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: node
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: halcyon
      app.kubernetes.io/instance: halcyon
      app.kubernetes.io/component: node
---
# Source: halcyon/templates/availability.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: halcyon-router
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: router
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: halcyon
      app.kubernetes.io/instance: halcyon
      app.kubernetes.io/component: router
---
# Source: halcyon/templates/accounts.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: halcyon
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
automountServiceAccountToken: false
---
# Source: halcyon/templates/contacts.yaml
# Read when a pod starts. Were it in the pods' own specs, another node.count would restart all of them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: halcyon-contacts
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
data:
  nodes: halcyon-node-0.halcyon-nodes.halcyon.svc.cluster.local:7410,halcyon-node-1.halcyon-nodes.halcyon.svc.cluster.local:7410,halcyon-node-2.halcyon-nodes.halcyon.svc.cluster.local:7410
  count: "3"
---
# Source: halcyon/templates/services.yaml
# Gives each node its name; also before it is ready, as nodes need each other to become so.
apiVersion: v1
kind: Service
metadata:
  name: halcyon-nodes
  labels:
    halcyon.io/metrics: "true"
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: node
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/component: node
  ports:
    - {name: grpc, port: 7410, targetPort: grpc}
    - {name: raft, port: 7411, targetPort: raft}
    - {name: http, port: 7481, targetPort: http}
---
# Source: halcyon/templates/services.yaml
# What clients connect to.
apiVersion: v1
kind: Service
metadata:
  name: halcyon
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: router
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/component: router
  ports:
    - {name: grpc, port: 7400, targetPort: grpc, appProtocol: https}
    - {name: postgres, port: 7432, targetPort: postgres}
    - {name: http, port: 7480, targetPort: http}
---
# Source: halcyon/templates/services.yaml
# Each router by its own address, for gRPC clients: a service's one address would keep a client on one router.
apiVersion: v1
kind: Service
metadata:
  name: halcyon-routers
  labels:
    halcyon.io/metrics: "true"
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: router
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/component: router
  ports:
    - {name: grpc, port: 7400, targetPort: grpc, appProtocol: https}
    - {name: postgres, port: 7432, targetPort: postgres}
    - {name: http, port: 7480, targetPort: http}
---
# Source: halcyon/templates/router.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: halcyon-router
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: router
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels:
      app.kubernetes.io/name: halcyon
      app.kubernetes.io/instance: halcyon
      app.kubernetes.io/component: router
  template:
    metadata:
      labels:
        app.kubernetes.io/component: router
        app.kubernetes.io/instance: halcyon
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: halcyon
        app.kubernetes.io/version: 0.6.0-SNAPSHOT
        helm.sh/chart: halcyon-0.6.0
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: router
                  app.kubernetes.io/instance: halcyon
                  app.kubernetes.io/name: halcyon
              topologyKey: kubernetes.io/hostname
            weight: 100
      automountServiceAccountToken: false
      containers:
      - args:
        - router
        - --log=json
        env:
        - name: HALCYON_JAVA_OPTS
          value: -Xms512m -Xmx512m -XX:MaxDirectMemorySize=128m -XX:+ExitOnOutOfMemoryError
            -Djava.io.tmpdir=/tmp
        - name: MALLOC_ARENA_MAX
          value: "2"
        - name: HALCYON_ROUTER_LISTEN_HOST
          value: 0.0.0.0
        - name: HALCYON_ROUTER_CONTACTS
          valueFrom:
            configMapKeyRef:
              key: nodes
              name: halcyon-contacts
        - name: ZONE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/zone']
        - name: REGION
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/region']
        - name: HALCYON_ROUTER_LABELS
          value: region=$(REGION),zone=$(ZONE)
        - name: HALCYON_ROUTER_SQL_SPILL_BYTES_MAX
          value: "8589934592"
        - name: HALCYON_ROUTER_TLS_CA
          value: /tls/ca.crt
        - name: HALCYON_ROUTER_TLS_CERT
          value: /tls/tls.crt
        - name: HALCYON_ROUTER_TLS_KEY
          value: /tls/tls.key
        - name: HALCYON_ROUTER_CONSOLE_HTTPS_PORT
          value: "7443"
        - name: HALCYON_TLS_CA
          value: /tls/ca.crt
        - name: HALCYON_TLS_CERT
          value: /tls/tls.crt
        - name: HALCYON_TLS_KEY
          value: /tls/tls.key
        image: halcyon:0.6.0-SNAPSHOT
        imagePullPolicy: IfNotPresent
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - "5"
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 10
          timeoutSeconds: 5
        name: router
        ports:
        - containerPort: 7400
          name: grpc
        - containerPort: 7432
          name: postgres
        - containerPort: 7480
          name: http
        - containerPort: 7443
          name: console
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: /readyz
            port: http
          periodSeconds: 3
          timeoutSeconds: 3
        resources:
          limits:
            memory: 1024Mi
          requests:
            cpu: 500m
            ephemeral-storage: 8448Mi
            memory: 1024Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 150
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 2
        volumeMounts:
        - mountPath: /tmp
          name: tmp
        - mountPath: /tls
          name: tls
          readOnly: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 7400
        runAsNonRoot: true
        runAsUser: 7400
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: halcyon
      terminationGracePeriodSeconds: 60
      volumes:
      - emptyDir:
          sizeLimit: 8448Mi
        name: tmp
      - name: tls
        secret:
          defaultMode: 288
          secretName: halcyon-router-tls
---
# Source: halcyon/templates/node.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: halcyon-node
  labels:
    app.kubernetes.io/name: halcyon
    app.kubernetes.io/instance: halcyon
    app.kubernetes.io/version: "0.6.0-SNAPSHOT"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: halcyon-0.6.0
    app.kubernetes.io/component: node
  annotations:
    halcyon.io/zones: Nodes learn their zones only from Kubernetes 1.35 on, with the default topology.zoneKey. Otherwise set topology.readNodeLabels, or a shard's replicas may share a zone.
spec:
  serviceName: halcyon-nodes
  replicas: 3
  # A new cluster begins when all of its nodes are there, and a node is ready when its shards have leaders.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: halcyon
      app.kubernetes.io/instance: halcyon
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        app.kubernetes.io/component: node
        app.kubernetes.io/instance: halcyon
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: halcyon
        app.kubernetes.io/version: 0.6.0-SNAPSHOT
        helm.sh/chart: halcyon-0.6.0
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: node
                app.kubernetes.io/instance: halcyon
                app.kubernetes.io/name: halcyon
            topologyKey: kubernetes.io/hostname
      automountServiceAccountToken: false
      containers:
      - args:
        - node
        - --log=json
        - --grace=30s
        command:
        - bash
        - -c
        - |
          # Runs the command that follows $1, and kills it if it is still running $1 seconds after SIGTERM.
          stopping=
          trap stopping=1 TERM
          "${@:2}" &
          server=$!
          # SIGTERM interrupts the wait.
          [ -n "$stopping" ] || wait "$server"
          if kill -TERM "$server" 2>/dev/null; then
            SECONDS=0
            while kill -0 "$server" 2>/dev/null && [ "$SECONDS" -lt "$1" ]; do sleep 0.1; done
            kill -KILL "$server" 2>/dev/null
          fi
          wait "$server"
        - bound-shutdown
        - "45"
        - halcyon
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: MACHINE
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: ZONE
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/zone']
        - name: REGION
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['topology.kubernetes.io/region']
        - name: HALCYON_JAVA_OPTS
          value: -Xms1024m -Xmx1024m -XX:MaxDirectMemorySize=256m -XX:+ExitOnOutOfMemoryError
            -Djava.io.tmpdir=/tmp
        - name: MALLOC_ARENA_MAX
          value: "2"
        - name: HALCYON_NODE_DATA
          value: /data
        - name: HALCYON_NODE_RPC_LISTEN
          value: 0.0.0.0:7410
        - name: HALCYON_NODE_PEER_LISTEN
          value: 0.0.0.0:7411
        - name: HALCYON_NODE_HTTP_LISTEN
          value: 0.0.0.0:7481
        - name: HALCYON_NODE_ADVERTISE_HOST
          value: $(POD_NAME).halcyon-nodes.halcyon.svc.cluster.local
        - name: HALCYON_NODE_ADVERTISE_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: HALCYON_NODE_LABELS
          value: host=$(MACHINE),region=$(REGION),zone=$(ZONE)
        - name: HALCYON_NODE_MEMBERSHIP_JOIN
          valueFrom:
            configMapKeyRef:
              key: nodes
              name: halcyon-contacts
        - name: HALCYON_NODE_MEMBERSHIP_BOOTSTRAP_NODES
          valueFrom:
            configMapKeyRef:
              key: count
              name: halcyon-contacts
        - name: HALCYON_NODE_MEMBERSHIP_SHARDS
          value: "0"
        - name: HALCYON_NODE_MEMBERSHIP_REPLICATION
          value: "3"
        - name: HALCYON_NODE_TLS_CA
          value: /tls/ca.crt
        - name: HALCYON_NODE_TLS_CERT
          value: /tls/tls.crt
        - name: HALCYON_NODE_TLS_KEY
          value: /tls/tls.key
        image: halcyon:0.6.0-SNAPSHOT
        imagePullPolicy: IfNotPresent
        lifecycle:
          preStop:
            exec:
              command:
              - bash
              - -c
              - |
                # Ends when the node may stop, after $1 seconds, or once /tmp/stop-now exists.
                failures=0
                while [ "$SECONDS" -lt "$1" ] && [ "$failures" -lt 3 ] && [ ! -e /tmp/stop-now ]; do
                  status=
                  {
                    printf 'POST /prepare-stop HTTP/1.0\r\nHalcyon-Action: 1\r\n\r\n' >&3
                    read -r -t 10 _ status _ <&3
                  } 3<>/dev/tcp/127.0.0.1/7481
                  case $status in
                    503) failures=0 ;;
                    # Granted, or a release that cannot tell.
                    200 | 404 | 405) break ;;
                    *) ((failures += 1)) ;;
                  esac
                  # A random pause separates the requests of nodes that were deleted together.
                  sleep "1.$RANDOM"
                done
                exit 0
              - await-quorum
              - "604800"
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 10
          terminationGracePeriodSeconds: 45
          timeoutSeconds: 5
        name: node
        ports:
        - containerPort: 7410
          name: grpc
        - containerPort: 7411
          name: raft
        - containerPort: 7481
          name: http
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: /readyz
            port: http
          periodSeconds: 3
          successThreshold: 5
          timeoutSeconds: 3
        resources:
          limits:
            memory: 2048Mi
          requests:
            cpu: "1"
            ephemeral-storage: 256Mi
            memory: 2048Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 150
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 2
          terminationGracePeriodSeconds: 45
        volumeMounts:
        - mountPath: /data
          name: data
        - mountPath: /tmp
          name: tmp
        - mountPath: /tls
          name: tls
          readOnly: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 7400
        runAsNonRoot: true
        runAsUser: 7400
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: halcyon
      terminationGracePeriodSeconds: 604845
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: node
            app.kubernetes.io/instance: halcyon
            app.kubernetes.io/name: halcyon
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - emptyDir:
          sizeLimit: 256Mi
        name: tmp
      - name: tls
        secret:
          defaultMode: 288
          secretName: halcyon-node-tls
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: halcyon
          app.kubernetes.io/instance: halcyon
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
