{{- $full := include "halcyon.fullname" . -}}
# Gives each node its name; also before it is ready, as nodes need each other to become so.
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}-nodes
  labels:
    halcyon.io/metrics: "true"
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "halcyon.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - {name: grpc, port: 7410, targetPort: grpc}
    - {name: raft, port: 7411, targetPort: raft}
    - {name: http, port: 7481, targetPort: http}
---
# What clients connect to.
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: router
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "halcyon.selector" . | nindent 4 }}
    app.kubernetes.io/component: router
  ports:
    - {name: grpc, port: 7400, targetPort: grpc, appProtocol: {{ ternary "https" "kubernetes.io/h2c" .Values.tls.enabled }}}
    - {name: postgres, port: 7432, targetPort: postgres}
    {{- /* It has no login, so it never leaves the Kubernetes cluster. */}}
    {{- if eq .Values.service.type "ClusterIP" }}
    - {name: http, port: 7480, targetPort: http}
    {{- end }}
---
# Each router by its own address, for gRPC clients: a service's one address would keep a client on one router.
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}-routers
  labels:
    halcyon.io/metrics: "true"
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: router
spec:
  clusterIP: None
  selector:
    {{- include "halcyon.selector" . | nindent 4 }}
    app.kubernetes.io/component: router
  ports:
    - {name: grpc, port: 7400, targetPort: grpc, appProtocol: {{ ternary "https" "kubernetes.io/h2c" .Values.tls.enabled }}}
    - {name: postgres, port: 7432, targetPort: postgres}
    - {name: http, port: 7480, targetPort: http}
