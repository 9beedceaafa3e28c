{{- $full := include "halcyon.fullname" . -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $full }}-router
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: router
spec:
  {{- if not .Values.router.autoscaling.enabled }}
  replicas: {{ .Values.router.replicas }}
  {{- end }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels:
      {{- include "halcyon.selector" . | nindent 6 }}
      app.kubernetes.io/component: router
  template:
    {{- include "halcyon.podTemplate" (dict "own" (include "halcyon.routerTemplate" .) "overlay" .Values.router.podTemplate) | nindent 4 }}
{{- define "halcyon.routerTemplate" -}}
{{- $full := include "halcyon.fullname" . -}}
{{- $tmp := dict "className" .Values.router.spillClassName "size" (printf "%dMi" (add .Values.router.spillMiB 256)) -}}
metadata:
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: router
spec:
  serviceAccountName: {{ if .Values.destinations }}{{ $full }}{{ else }}{{ include "halcyon.serverAccount" . }}{{ end }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 60
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{ toYaml . | nindent 4 }}
  {{- end }}
  securityContext: {{- include "halcyon.podSecurity" . | nindent 4 }}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                {{- include "halcyon.selector" . | nindent 16 }}
                app.kubernetes.io/component: router
  containers:
    - name: router
      image: {{ include "halcyon.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [router, --log={{ .Values.logFormat }}]
      env:
        - name: HALCYON_JAVA_OPTS
          value: {{ list (include "halcyon.java" .Values.router.memoryMiB) .Values.javaOptions | compact | join " " | quote }}
        {{- include "halcyon.malloc" . | nindent 8 }}
        - name: HALCYON_ROUTER_LISTEN_HOST
          value: 0.0.0.0
        - name: HALCYON_ROUTER_CONTACTS
          valueFrom: {configMapKeyRef: {name: {{ $full }}-contacts, key: nodes}}
        {{- include "halcyon.topologyVariables" . | nindent 8 }}
        {{- $labels := merge (dict) (default dict .Values.router.labels) (default dict .Values.node.labels) (dict "zone" "$(ZONE)" "region" "$(REGION)") }}
        - name: HALCYON_ROUTER_LABELS
          value: region={{ $labels.region }},zone={{ $labels.zone }}
        - name: HALCYON_ROUTER_SQL_SPILL_BYTES_MAX
          value: {{ mul .Values.router.spillMiB 1048576 | quote }}
        {{- /* Omitted by default, because images before 0.3.0 refuse the variable. */}}
        {{- if ne (lower (default "serializable" .Values.router.defaultIsolation)) "serializable" }}
        - name: HALCYON_ROUTER_SQL_DEFAULT_ISOLATION
          value: {{ .Values.router.defaultIsolation | quote }}
        {{- end }}
        {{- include "halcyon.tlsSettings" (dict "root" . "part" "router") | nindent 8 }}
        {{- if .Values.tls.enabled }}
        - name: HALCYON_ROUTER_CONSOLE_HTTPS_PORT
          value: "7443"
        {{- include "halcyon.clientSettings" . | nindent 8 }}
        {{- end }}
        {{- if .Values.destinations }}
        {{- include "halcyon.destinationSettings" . | trim | nindent 8 }}
        {{- end }}
        {{- include "halcyon.settings" .Values.router.settings | nindent 8 }}
      ports:
        - {name: grpc, containerPort: 7400}
        - {name: postgres, containerPort: 7432}
        - {name: http, containerPort: 7480}
        {{- if .Values.tls.enabled }}
        - {name: console, containerPort: 7443}
        {{- end }}
      {{- include "halcyon.probes" dict | nindent 6 }}
      # The service stops sending new clients before the process stops taking them.
      lifecycle:
        preStop:
          exec: {command: [sleep, "5"]}
      resources: {{- include "halcyon.resources" (merge (dict "tmp" $tmp) .Values.router) | nindent 8 }}
      securityContext: {{- include "halcyon.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if .Values.tls.enabled }}
        - {name: tls, mountPath: /tls, readOnly: true}
        {{- end }}
        {{- with include "halcyon.destinationMounts" . | trim }}
        {{- . | nindent 8 }}
        {{- end }}
  volumes:
    {{- include "halcyon.tmpVolume" $tmp | nindent 4 }}
    {{- if .Values.tls.enabled }}
    {{- include "halcyon.tlsVolume" (dict "root" . "part" "router") | nindent 4 }}
    {{- end }}
    {{- with include "halcyon.destinationVolumes" . | trim }}
    {{- . | nindent 4 }}
    {{- end }}
{{- end -}}
