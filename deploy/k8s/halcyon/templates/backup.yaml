{{- if .Values.backup.enabled }}
{{- $full := include "halcyon.fullname" . -}}
{{- if not .Values.backup.place -}}
{{- fail "backup.place must say where backups go: s3://BUCKET/PATH, or a directory below /backups with backup.volumeClaim" -}}
{{- end -}}
{{- $options := list (printf "--router=%s:7400" $full) (printf "--in=%s" .Values.backup.place) (printf "--full-every=%s" .Values.backup.fullEvery) (printf "--keep=%s" .Values.backup.keep) }}
{{- if .Values.backup.continuous }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $full }}-backup
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: backup
spec:
  # A continuous backup has one writer.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "halcyon.selector" . | nindent 6 }}
      app.kubernetes.io/component: backup
      halcyon.io/backup: continuous
  template:
    {{- $pod := dict "root" . "args" (concat (list "backup" "continuous") $options) "size" .Values.backup "room" "256Mi" "continuous" true }}
    {{- include "halcyon.podTemplate" (dict "own" (include "halcyon.backupTemplate" $pod) "overlay" .Values.backup.podTemplate) | nindent 4 }}
{{- else }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $full }}-backup
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: backup
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  {{- include "halcyon.backupJob" (dict "root" . "args" (concat (list "backup" "rotate") $options) "size" .Values.backup "room" "256Mi" "deadline" .Values.backup.deadlineSeconds) | nindent 2 }}
{{- end }}
---
# Never runs by itself. Into an empty cluster: kubectl create job restore --from=cronjob/{{ $full }}-restore
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $full }}-restore
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: backup
spec:
  schedule: "@yearly"
  suspend: true
  {{- $restore := list "restore" (printf "--router=%s:7400" $full) "--newest" (printf "--from=%s" .Values.backup.place) }}
  # One attempt: a second needs --overwrite, which would replace live keys if the first was refused because of them.
  {{- include "halcyon.backupJob" (dict "root" . "once" true "args" $restore "size" .Values.backup "room" "256Mi" "deadline" .Values.backup.restoreDeadlineSeconds) | nindent 2 }}
{{- if .Values.backup.verify.enabled }}
---
# Restores the newest backup into a cluster inside the job's own process, and reads every table.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $full }}-backup-verify
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: backup
spec:
  schedule: {{ .Values.backup.verify.schedule | quote }}
  {{- include "halcyon.backupJob" (dict "root" . "args" (list "backup" "try" "--newest" .Values.backup.place) "size" .Values.backup.verify "room" .Values.backup.verify.room "className" .Values.backup.verify.className "deadline" .Values.backup.verify.deadlineSeconds) | nindent 2 }}
{{- end }}
{{- end }}
{{- define "halcyon.backupJob" -}}
{{- $backup := .root.Values.backup -}}
concurrencyPolicy: Forbid
successfulJobsHistoryLimit: 3
failedJobsHistoryLimit: 3
jobTemplate:
  spec:
    # The next run takes the next backup; a job that fails is to be seen.
    backoffLimit: {{ if .once }}0{{ else }}1{{ end }}
    # Also ends a job whose pod never starts, which would make Kubernetes skip all later runs.
    activeDeadlineSeconds: {{ default 86400 .deadline | int64 }}
    template:
      {{- include "halcyon.podTemplate" (dict "own" (include "halcyon.backupTemplate" .) "overlay" $backup.podTemplate) | nindent 6 }}
{{- end -}}
{{- define "halcyon.backupTemplate" -}}
{{- $backup := .root.Values.backup -}}
{{- $tmp := dict "className" .className "size" .room -}}
metadata:
  labels:
    {{- include "halcyon.labels" .root | nindent 4 }}
    app.kubernetes.io/component: backup
    {{- if .continuous }}
    halcyon.io/backup: continuous
    {{- end }}
spec:
  restartPolicy: {{ if .continuous }}Always{{ else }}Never{{ end }}
  # Its annotations may name a cloud's identity, which the store knows.
  serviceAccountName: {{ include "halcyon.fullname" .root }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with .root.Values.image.pullSecrets }}
  imagePullSecrets: {{ toYaml . | nindent 4 }}
  {{- end }}
  securityContext: {{- include "halcyon.podSecurity" .root | nindent 4 }}
  {{- if $backup.volumeClaim }}
  {{- $claim := default dict (lookup "v1" "PersistentVolumeClaim" .root.Release.Namespace $backup.volumeClaim) }}
  {{- if not (has "ReadWriteMany" (dig "spec" "accessModes" list $claim)) }}
  # The volume attaches to one machine at a time, so its pods run together. The first of them may run anywhere,
  # because the scheduler waives a rule that only the pod itself matches.
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "halcyon.selector" .root | nindent 14 }}
              app.kubernetes.io/component: backup
  {{- end }}
  {{- end }}
  containers:
    - name: backup
      image: {{ include "halcyon.image" .root }}
      imagePullPolicy: {{ .root.Values.image.pullPolicy }}
      args:
        {{- toYaml .args | nindent 8 }}
        {{- if $backup.keySecret }}
        - --encrypt-key-file=/key/key
        {{- end }}
      env:
        - name: HALCYON_JAVA_OPTS
          value: {{ include "halcyon.java" .size.memoryMiB | quote }}
        {{- include "halcyon.malloc" . | nindent 8 }}
        {{- if .root.Values.tls.enabled }}
        {{- include "halcyon.clientSettings" .root | nindent 8 }}
        {{- end }}
      {{- if $backup.secret }}
      envFrom:
        - secretRef: {name: {{ $backup.secret }}}
      {{- end }}
      resources: {{- include "halcyon.resources" (merge (dict "tmp" $tmp) .size) | nindent 8 }}
      securityContext: {{- include "halcyon.containerSecurity" .root | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if .root.Values.tls.enabled }}
        - {name: tls, mountPath: /tls, readOnly: true}
        {{- end }}
        {{- if $backup.keySecret }}
        - {name: key, mountPath: /key, readOnly: true}
        {{- end }}
        {{- if $backup.volumeClaim }}
        - {name: backups, mountPath: /backups}
        {{- end }}
  volumes:
    {{- include "halcyon.tmpVolume" $tmp | nindent 4 }}
    {{- if .root.Values.tls.enabled }}
    {{- include "halcyon.tlsVolume" (dict "root" .root "part" "router") | nindent 4 }}
    {{- end }}
    {{- if $backup.keySecret }}
    - name: key
      secret: {secretName: {{ $backup.keySecret }}, defaultMode: 288}
    {{- end }}
    {{- if $backup.volumeClaim }}
    - name: backups
      persistentVolumeClaim: {claimName: {{ $backup.volumeClaim }}}
    {{- end }}
{{- end -}}
