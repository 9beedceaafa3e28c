{{- $full := include "halcyon.fullname" . -}}
{{- $servers := include "halcyon.serverAccount" . -}}
{{- /* Clouds bind an identity to an account's name. So what writes backups keeps this one, and the other servers get another. */ -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $full }}
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- if ne $servers $full }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $servers }}
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
{{- if .Values.topology.readNodeLabels }}
{{- $role := printf "%s-%s-node-labels" .Release.Namespace $full }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }}}
subjects:
  - kind: ServiceAccount
    name: {{ dig "spec" "serviceAccountName" $servers (default dict .Values.node.podTemplate) }}
    namespace: {{ .Release.Namespace }}
{{- end }}
