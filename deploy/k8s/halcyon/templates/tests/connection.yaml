{{- $full := include "halcyon.fullname" . -}}
# helm test: writes a row through the service and reads it back.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $full }}-test
  labels:
    {{- include "halcyon.labels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- $sql := `
CREATE TABLE IF NOT EXISTS helm_test (id int PRIMARY KEY, at timestamptz);
INSERT INTO helm_test VALUES (1, now()) ON CONFLICT (id) DO UPDATE SET at = excluded.at;
SELECT * FROM helm_test` }}
spec:
  activeDeadlineSeconds: 600
  {{- include "halcyon.commandPod" (dict "root" . "args" (list "sql" "-e" (trim $sql))) | nindent 2 }}
