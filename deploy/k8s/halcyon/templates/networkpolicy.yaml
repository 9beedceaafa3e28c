{{- if .Values.networkPolicy.enabled }}
{{- $full := include "halcyon.fullname" . -}}
{{- $metricsFrom := .Values.networkPolicy.metricsFrom -}}
{{- if and .Values.metrics.serviceMonitor.enabled (not $metricsFrom) -}}
{{- /* The pods of the Prometheus operator, whose namespace the chart cannot know. */ -}}
{{- $prometheus := dict "key" "app.kubernetes.io/name" "operator" "In" "values" (list "prometheus" "prometheus-agent") -}}
{{- $metricsFrom = list (dict "namespaceSelector" dict "podSelector" (dict "matchExpressions" (list $prometheus))) -}}
{{- end -}}
# Nodes talk to nodes and routers only.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $full }}-node
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
spec:
  podSelector:
    matchLabels:
      {{- include "halcyon.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "halcyon.selector" . | nindent 14 }}
              app.kubernetes.io/component: node
        {{- with .Values.networkPolicy.peersFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - {port: 7410, protocol: TCP}
        - {port: 7411, protocol: TCP}
    - from:
        - podSelector:
            matchLabels:
              {{- include "halcyon.selector" . | nindent 14 }}
              app.kubernetes.io/component: router
      ports:
        - {port: 7410, protocol: TCP}
    {{- with $metricsFrom }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - {port: 7481, protocol: TCP}
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $full }}-router
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: router
spec:
  podSelector:
    matchLabels:
      {{- include "halcyon.selector" . | nindent 6 }}
      app.kubernetes.io/component: router
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        {{- with .Values.networkPolicy.clientsFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - {port: 7400, protocol: TCP}
        - {port: 7432, protocol: TCP}
        - {port: 7480, protocol: TCP}
    {{- with $metricsFrom }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - {port: 7480, protocol: TCP}
    {{- end }}
{{- end }}
