{{- $full := include "halcyon.fullname" . -}}
{{- if .Values.metrics.serviceMonitor.enabled }}
{{- range $component, $service := dict "node" (printf "%s-nodes" $full) "router" (printf "%s-routers" $full) }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $service }}
  labels:
    {{- include "halcyon.labels" $ | nindent 4 }}
    {{- with $.Values.metrics.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "halcyon.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $component }}
      halcyon.io/metrics: "true"
  endpoints:
    - port: http
      path: /metrics
      interval: {{ $.Values.metrics.serviceMonitor.interval }}
{{- end }}
{{- end }}
{{- if .Values.metrics.rules.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $full }}
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    {{- with .Values.metrics.rules.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "files/rules.yaml" | trim | nindent 2 }}
  {{- if .Values.metrics.serviceMonitor.enabled }}
    # Also fires for targets that Prometheus has never reached or discovered.
    - name: halcyon-targets
      rules:
        {{- range $component, $expected := dict "node" .Values.node.count "router" 1 }}
        - alert: HalcyonTargetMissing
          expr: (sum(up{namespace="{{ $.Release.Namespace }}", service="{{ $full }}-{{ $component }}s"}) or vector(0)) < {{ $expected }}
          for: 5m
          labels: {severity: warning, namespace: {{ $.Release.Namespace | quote }}, service: {{ $full }}-{{ $component }}s}
          annotations:
            summary: "Prometheus scrapes {{ "{{ $value }}" }} {{ $component }}s of {{ $full }} and expects at least {{ $expected }}; the others raise no alerts."
            runbook: docs/operate/runbooks.md#halcyontargetmissing
        {{- end }}
  {{- end }}
{{- end }}
{{- if .Values.metrics.dashboards.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $full }}-dashboards
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    {{- with .Values.metrics.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
data:
  halcyon.json: |-
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
