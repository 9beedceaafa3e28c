{{- $full := include "halcyon.fullname" . -}}
{{- if and (not .Values.cluster.join) (lt (int .Values.node.count) (int .Values.cluster.replication)) -}}
{{- fail (printf "node.count (%d) is less than cluster.replication (%d): a shard needs a node for each of its replicas" (int .Values.node.count) (int .Values.cluster.replication)) -}}
{{- end -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-node" $full) -}}
{{- include "halcyon.checkRelease" (dict "root" $ "running" .) -}}
{{- include "halcyon.checkStorage" (dict "root" $ "running" .) -}}
{{- if int (include "halcyon.quorumWaitSeconds" $) -}}
{{- include "halcyon.checkUnguardedRestart" (dict "root" $ "running" .) -}}
{{- end -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $full }}-node
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
  {{- if include "halcyon.zonesUnknown" . }}
  annotations:
    halcyon.io/zones: Nodes learn their zones only from Kubernetes 1.35 on, with the default topology.zoneKey. Otherwise set topology.readNodeLabels, or a shard's replicas may share a zone.
  {{- end }}
spec:
  serviceName: {{ $full }}-nodes
  replicas: {{ .Values.node.count }}
  # A new cluster begins when all of its nodes are there, and a node is ready when its shards have leaders.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ .Values.node.volumesWhenDeleted }}
    whenScaled: {{ .Values.node.volumesWhenScaled }}
  selector:
    matchLabels:
      {{- include "halcyon.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
  template:
    {{- include "halcyon.podTemplate" (dict "own" (include "halcyon.nodeTemplate" .) "overlay" .Values.node.podTemplate) | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "halcyon.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- if .Values.node.storage.className }}
        storageClassName: {{ .Values.node.storage.className }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.node.storage.size }}
{{- define "halcyon.nodeTemplate" -}}
{{- $full := include "halcyon.fullname" . -}}
{{- $stopSeconds := add .Values.node.drainSeconds 15 -}}
{{- $tmp := dict "size" "256Mi" -}}
{{- $waitSeconds := int (include "halcyon.quorumWaitSeconds" .) -}}
metadata:
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
spec:
  serviceAccountName: {{ include "halcyon.serverAccount" . }}
  automountServiceAccountToken: false
  # Kubernetes would set HALCYON_… variables for services of that name, which are no settings of ours.
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ add $waitSeconds $stopSeconds }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{ toYaml . | nindent 4 }}
  {{- end }}
  securityContext: {{- include "halcyon.podSecurity" . | nindent 4 }}
  affinity:
    podAntiAffinity:
      {{- if eq .Values.topology.antiAffinity "required" }}
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "halcyon.selector" . | nindent 14 }}
              app.kubernetes.io/component: node
      {{- else }}
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                {{- include "halcyon.selector" . | nindent 16 }}
                app.kubernetes.io/component: node
      {{- end }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: {{ .Values.topology.zoneKey }}
      whenUnsatisfiable: {{ .Values.topology.whenUnsatisfiable }}
      labelSelector:
        matchLabels:
          {{- include "halcyon.selector" . | nindent 10 }}
          app.kubernetes.io/component: node
  {{- if .Values.topology.readNodeLabels }}
  initContainers:
    # Writes the node's labels as a configuration file. No other container has the token.
    - name: labels
      image: {{ include "halcyon.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args:
        - admin
        - node
        - kubernetes-labels
        - --api=https://kubernetes.default.svc
        - --account=/account
        - --machine=$(MACHINE)
        - --zone-key={{ .Values.topology.zoneKey }}
        - --to=/labels/halcyon.yaml
        {{- range $key, $value := .Values.node.labels }}
        - {{ printf "--label=%s=%v" $key $value | quote }}
        {{- end }}
      env:
        - name: MACHINE
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
      resources: {{- include "halcyon.resources" .Values.node | nindent 8 }}
      securityContext: {{- include "halcyon.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: account, mountPath: /account, readOnly: true}
        - {name: labels, mountPath: /labels}
  {{- end }}
  containers:
    - name: node
      image: {{ include "halcyon.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- if $waitSeconds }}
      # The pod's grace period covers the wait for a quorum, so it is too long for a node that hangs. The hook cannot kill
      # the container's first process, and probes end when a pod is deleted.
      command: [bash, -c, {{ .Files.Get "files/bound-shutdown.sh" | quote }}, bound-shutdown, {{ quote $stopSeconds }}, halcyon]
      {{- end }}
      args: [node, --log={{ .Values.logFormat }}, --grace={{ .Values.node.drainSeconds }}s]
      env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        {{- if .Values.topology.readNodeLabels }}
        - name: HALCYON_CONFIG
          value: /labels/halcyon.yaml
        {{- else }}
        - name: MACHINE
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        {{- include "halcyon.topologyVariables" . | nindent 8 }}
        {{- end }}
        - name: HALCYON_JAVA_OPTS
          value: {{ list (include "halcyon.java" .Values.node.memoryMiB) .Values.javaOptions | compact | join " " | quote }}
        {{- include "halcyon.malloc" . | nindent 8 }}
        - name: HALCYON_NODE_DATA
          value: /data
        - name: HALCYON_NODE_RPC_LISTEN
          value: 0.0.0.0:7410
        - name: HALCYON_NODE_PEER_LISTEN
          value: 0.0.0.0:7411
        - name: HALCYON_NODE_HTTP_LISTEN
          value: 0.0.0.0:7481
        # The name stays when the pod comes back with another address.
        - name: HALCYON_NODE_ADVERTISE_HOST
          value: $(POD_NAME).{{ $full }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
        # Name servers tell the address of the pod before this one for half a minute.
        - name: HALCYON_NODE_ADVERTISE_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        {{- if not .Values.topology.readNodeLabels }}
        - name: HALCYON_NODE_LABELS
          value: host=$(MACHINE){{ range $key, $value := merge (dict) .Values.node.labels (dict "zone" "$(ZONE)" "region" "$(REGION)") }},{{ $key }}={{ $value }}{{ end }}
        {{- end }}
        - name: HALCYON_NODE_MEMBERSHIP_JOIN
          valueFrom: {configMapKeyRef: {name: {{ $full }}-contacts, key: nodes}}
        - name: HALCYON_NODE_MEMBERSHIP_BOOTSTRAP_NODES
          valueFrom: {configMapKeyRef: {name: {{ $full }}-contacts, key: count}}
        - name: HALCYON_NODE_MEMBERSHIP_SHARDS
          value: {{ .Values.cluster.shards | quote }}
        - name: HALCYON_NODE_MEMBERSHIP_REPLICATION
          value: {{ .Values.cluster.replication | quote }}
        {{- include "halcyon.tlsSettings" (dict "root" . "part" "node") | nindent 8 }}
        {{- include "halcyon.settings" .Values.node.settings | nindent 8 }}
      ports:
        - {name: grpc, containerPort: 7410}
        - {name: raft, containerPort: 7411}
        - {name: http, containerPort: 7481}
      # Five successes let a restarted node catch up and regain its leaders before the next one stops. Kubernetes ignores
      # minReadySeconds for Parallel pods: https://github.com/kubernetes/kubernetes/issues/119234
      {{- include "halcyon.probes" (dict "graceSeconds" $stopSeconds "readySuccesses" 5) | nindent 6 }}
      {{- if $waitSeconds }}
      # Kubernetes deletes a pod for an update even while another is down. The node serves on until this hook ends,
      # and keeps its name, because its service publishes addresses that are not ready.
      lifecycle:
        preStop:
          exec:
            command: [bash, -c, {{ .Files.Get "files/await-quorum.sh" | quote }}, await-quorum, {{ quote $waitSeconds }}]
      {{- end }}
      resources: {{- include "halcyon.resources" (merge (dict "tmp" $tmp) .Values.node) | nindent 8 }}
      securityContext: {{- include "halcyon.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
        {{- if .Values.tls.enabled }}
        - {name: tls, mountPath: /tls, readOnly: true}
        {{- end }}
        {{- if .Values.topology.readNodeLabels }}
        - {name: labels, mountPath: /labels, readOnly: true}
        {{- end }}
  volumes:
    {{- include "halcyon.tmpVolume" $tmp | nindent 4 }}
    {{- if .Values.tls.enabled }}
    {{- include "halcyon.tlsVolume" (dict "root" . "part" "node") | nindent 4 }}
    {{- end }}
    {{- if .Values.topology.readNodeLabels }}
    - name: labels
      emptyDir: {sizeLimit: 1Mi}
    - name: account
      projected:
        sources:
          - serviceAccountToken: {path: token, expirationSeconds: 600}
          - configMap:
              name: kube-root-ca.crt
              items: [{key: ca.crt, path: ca.crt}]
    {{- end }}
{{- end -}}
