{{- include "halcyon.checkJoined" . -}}
# Read when a pod starts. Were it in the pods' own specs, another node.count would restart all of them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "halcyon.fullname" . }}-contacts
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
data:
  nodes: {{ prepend (default list .Values.cluster.join) (include "halcyon.nodes" .) | join "," }}
  {{- /* With 0 the nodes never bootstrap a cluster of their own. */}}
  count: {{ ternary .Values.node.count 0 (and (empty .Values.cluster.join) (empty (include "halcyon.bootstrapped" .))) | quote }}
