{{- $full := include "halcyon.fullname" . -}}
{{- /* Where Helm cannot look (helm template, Argo CD) the job runs, and does nothing if all nodes stay. */ -}}
{{- $running := dict -}}
{{- if .Release.IsUpgrade -}}
{{- $running = lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-node" $full) -}}
{{- end -}}
{{- /* A rollback runs the hooks that were stored with its revision, from however many nodes it comes. */ -}}
{{- $when := "pre-rollback" -}}
{{- if or (not $running) (gt (int $running.spec.replicas) (int .Values.node.count)) -}}
{{- $when = "pre-upgrade,pre-rollback" -}}
{{- end -}}
{{- if .Values.node.scaleIn.enabled }}
---
# Empties the nodes that a lower node.count takes away. If it fails, Helm changes nothing.
{{- $args := list "admin" "node" "shrink" (printf "--keep=%s" (include "halcyon.nodes" .)) (printf "--among=%s" (include "halcyon.nodeSuffix" .)) (printf "--wait=%s" .Values.node.scaleIn.wait) }}
{{- $wait := .Values.node.scaleIn.wait }}
{{- $waitSeconds := mul (regexFind "^[0-9]+" $wait | atoi) (get (dict "s" 1 "m" 60 "h" 3600) (regexFind "[smh]$" $wait)) }}
{{- /* Both attempts, and the time to start them. */}}
{{- $deadline := add (mul 2 $waitSeconds) 600 }}
{{ include "halcyon.hook" (dict "root" . "name" "scale-in" "when" $when "retries" 1 "deadline" $deadline "args" $args) }}
{{- end }}
{{- if .Values.users.secret }}
---
# Tries again until a new cluster serves.
{{ include "halcyon.hook" (dict "root" . "name" "users" "when" "post-install,post-upgrade" "retries" 6 "deadline" 3600 "args" (list "admin" "users" "--from=/secret") "secret" .Values.users.secret) }}
{{- end }}
{{- define "halcyon.hook" -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "halcyon.fullname" .root }}-{{ .name }}
  labels:
    {{- include "halcyon.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .name }}
  annotations:
    helm.sh/hook: {{ .when }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: {{ .retries }}
  activeDeadlineSeconds: {{ .deadline }}
  template:
    metadata:
      labels:
        {{- include "halcyon.labels" .root | nindent 8 }}
        app.kubernetes.io/component: {{ .name }}
    spec: {{- include "halcyon.commandPod" . | nindent 6 }}
{{- end -}}
