# Read when a pod starts. Were it in the pods' own specs, another node.count would restart all of them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "halcyon.fullname" . }}-contacts
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
data:
  nodes: {{ include "halcyon.nodes" . }}
  count: {{ .Values.node.count | quote }}
