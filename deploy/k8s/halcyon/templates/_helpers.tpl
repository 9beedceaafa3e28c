{{- define "halcyon.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if contains $name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "halcyon.selector" -}}
app.kubernetes.io/name: {{ default .Chart.Name .Values.nameOverride }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "halcyon.labels" -}}
{{ include "halcyon.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end -}}

{{/* The service account of nodes, and of routers without destinations. It must not have the store's identity. */}}
{{- define "halcyon.serverAccount" -}}
{{ include "halcyon.fullname" . }}{{ if or .Values.backup.enabled .Values.destinations }}-server{{ end }}
{{- end -}}

{{/* Not empty if nodes cannot learn their zone: Kubernetes copies only its own two topology labels to pods, from 1.35 on. */}}
{{- define "halcyon.zonesUnknown" -}}
{{- $copied := and (semverCompare ">=1.35.0-0" .Capabilities.KubeVersion.Version) (has .Values.topology.zoneKey (list "topology.kubernetes.io/zone" "topology.kubernetes.io/region")) -}}
{{- if not (or $copied .Values.topology.readNodeLabels (default dict .Values.node.labels).zone) }}true{{ end -}}
{{- end -}}

{{/* Kubernetes 1.35 and later gives pods these labels of their machine; before, they are empty. */}}
{{- define "halcyon.topologyVariables" -}}
- name: ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .Values.topology.zoneKey }}']"}}
- name: REGION
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/region']"}}
{{- end -}}

{{/* glibc keeps up to eight arenas for each core of the machine, and freed memory in all of them. */}}
{{- define "halcyon.malloc" -}}
- name: MALLOC_ARENA_MAX
  value: "2"
{{- end -}}

{{- define "halcyon.image" -}}
{{ printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) }}
{{- end -}}

{{/* What the gRPC addresses of this release's nodes end with, and those of no other release. */}}
{{- define "halcyon.nodeSuffix" -}}
.{{ include "halcyon.fullname" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:7410
{{- end -}}

{{/* gRPC addresses of all nodes, by the names that a StatefulSet's pods keep. A new cluster begins when all of
     them are there: with fewer, two nodes could each be the first of those that answer. */}}
{{- define "halcyon.nodes" -}}
{{- $full := include "halcyon.fullname" . -}}
{{- $addresses := list -}}
{{- range $i := until (int .Values.node.count) -}}
{{- $addresses = append $addresses (printf "%s-node-%d%s" $full $i (include "halcyon.nodeSuffix" $)) -}}
{{- end -}}
{{- join "," $addresses -}}
{{- end -}}

{{/* JVM options of a memory budget in MiB: a fixed heap, and a bound for direct buffers. */}}
{{- define "halcyon.java" -}}
{{- printf "-Xms%dm -Xmx%dm -XX:MaxDirectMemorySize=%dm -XX:+ExitOnOutOfMemoryError -Djava.io.tmpdir=/tmp" (div . 2) (div . 2) (div . 8) -}}
{{- end -}}

{{- define "halcyon.podSecurity" -}}
runAsNonRoot: true
runAsUser: 7400
runAsGroup: 7400
fsGroup: 7400
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end -}}

{{- define "halcyon.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}

{{/* `tmp`, if given, is the argument of halcyon.tmpVolume. The scheduler does not count an emptyDir's size limit. */}}
{{- define "halcyon.resources" -}}
requests:
  cpu: {{ .cpu.request | quote }}
  memory: {{ .memoryMiB }}Mi
  {{- if and .tmp (not (.tmp).className) }}
  ephemeral-storage: {{ .tmp.size }}
  {{- end }}
limits:
  {{- if .cpu.limit }}
  cpu: {{ .cpu.limit | quote }}
  {{- end }}
  memory: {{ .memoryMiB }}Mi
{{- end -}}

{{/* `helm upgrade --reuse-values` brings no defaults for values that the previous chart lacked, so templates repeat them. */}}
{{- define "halcyon.quorumWaitSeconds" -}}
{{ dig "quorumWaitSeconds" 604800 .Values.node | int64 }}
{{- end -}}

{{/* The process is alive: never asks for a quorum, or a partition would restart healthy nodes.
     `graceSeconds`, if given, replaces the pod's grace period when a probe fails.
     `readySuccesses`, if given, is the number of consecutive successes that make the pod ready. */}}
{{- define "halcyon.probes" -}}
startupProbe:
  httpGet: {path: /healthz, port: http}
  periodSeconds: 2
  failureThreshold: 150
  {{- with .graceSeconds }}
  terminationGracePeriodSeconds: {{ . }}
  {{- end }}
livenessProbe:
  httpGet: {path: /healthz, port: http}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
  {{- with .graceSeconds }}
  terminationGracePeriodSeconds: {{ . }}
  {{- end }}
readinessProbe:
  httpGet: {path: /readyz, port: http}
  periodSeconds: 3
  timeoutSeconds: 3
  failureThreshold: 2
  {{- with .readySuccesses }}
  successThreshold: {{ . }}
  {{- end }}
{{- end -}}

{{/* Settings of one part as environment variables: node.raft.segment-bytes becomes
     HALCYON_NODE_RAFT_SEGMENT_BYTES. */}}
{{- define "halcyon.settings" -}}
{{- range $key, $value := . }}
- name: {{ printf "HALCYON_%s" ($key | replace "." "_" | replace "-" "_" | upper) }}
  {{- /* Helm reads the numbers of a file as floats, and would write 1e+06. */}}
  value: {{ ternary (int64 $value) $value (kindIs "float64" $value) | quote }}
{{- end }}
{{- end -}}

{{/* TLS of one part, node or router, as environment variables; the files are in a volume named tls. */}}
{{- define "halcyon.tlsSettings" -}}
{{- if .root.Values.tls.enabled -}}
- name: HALCYON_{{ upper .part }}_TLS_CA
  value: /tls/ca.crt
- name: HALCYON_{{ upper .part }}_TLS_CERT
  value: /tls/tls.crt
- name: HALCYON_{{ upper .part }}_TLS_KEY
  value: /tls/tls.key
{{- else -}}
- name: HALCYON_{{ upper .part }}_TLS_INSECURE
  value: "true"
{{- end -}}
{{- end -}}

{{/* A volume that ends with its pod: of a storage class if `className` names one, else on the machine's disk. */}}
{{- define "halcyon.tmpVolume" -}}
- name: tmp
  {{- if .className }}
  ephemeral:
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: {{ .className | quote }}
        resources: {requests: {storage: {{ .size }}}}
  {{- else }}
  # A pod that uses more is evicted.
  emptyDir: {sizeLimit: {{ .size }}}
  {{- end }}
{{- end -}}

{{- define "halcyon.tlsVolume" -}}
- name: tls
  secret:
    {{- $own := get .root.Values.tls (printf "%sSecret" .part) }}
    secretName: {{ default (printf "%s-%s-tls" (include "halcyon.fullname" .root) .part) $own }}
    # 0440: for the pod's group, which is the process's.
    defaultMode: 288
{{- end -}}

{{/* What `halcyon` commands in a pod with the router's volume need to speak with it. */}}
{{- define "halcyon.clientSettings" -}}
- name: HALCYON_TLS_CA
  value: /tls/ca.crt
- name: HALCYON_TLS_CERT
  value: /tls/tls.crt
- name: HALCYON_TLS_KEY
  value: /tls/tls.key
{{- end -}}

{{/* A pod that runs one `halcyon` command against the routers, as the first user: `args`, and perhaps a `secret`,
     which it finds at /secret. */}}
{{- define "halcyon.commandPod" -}}
restartPolicy: Never
automountServiceAccountToken: false
enableServiceLinks: false
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets: {{ toYaml . | nindent 2 }}
{{- end }}
{{- /* It must be able to run wherever the routers can. */}}
{{- with dig "spec" "tolerations" list (default dict .root.Values.router.podTemplate) }}
tolerations: {{ toYaml . | nindent 2 }}
{{- end }}
securityContext: {{- include "halcyon.podSecurity" .root | nindent 2 }}
containers:
  - name: command
    image: {{ include "halcyon.image" .root }}
    imagePullPolicy: {{ .root.Values.image.pullPolicy }}
    {{- if .root.Values.tls.enabled }}
    env:
      {{- include "halcyon.clientSettings" .root | nindent 6 }}
    {{- end }}
    args: {{- append .args (printf "--router=%s:7400" (include "halcyon.fullname" .root)) | toYaml | nindent 6 }}
    resources: {{- include "halcyon.resources" (dict "memoryMiB" 512 "cpu" (dict "request" "100m")) | nindent 6 }}
    securityContext: {{- include "halcyon.containerSecurity" .root | nindent 6 }}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      {{- if .root.Values.tls.enabled }}
      - {name: tls, mountPath: /tls, readOnly: true}
      {{- end }}
      {{- if .secret }}
      - {name: secret, mountPath: /secret, readOnly: true}
      {{- end }}
volumes:
  - name: tmp
    emptyDir: {}
  {{- if .root.Values.tls.enabled }}
  {{- include "halcyon.tlsVolume" (dict "root" .root "part" "router") | nindent 2 }}
  {{- end }}
  {{- if .secret }}
  - name: secret
    secret: {secretName: {{ .secret }}, defaultMode: 288}
  {{- end }}
{{- end -}}
