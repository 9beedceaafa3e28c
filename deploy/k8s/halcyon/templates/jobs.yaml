{{- /* Each hook only starts a job in the cluster, and changes nothing if that runs already. It is retried while
       routers start, or are being replaced by ones that know the destination. */ -}}
{{- $hook := dict "root" . "when" "post-install,post-upgrade" "retries" 6 "deadline" 3600 -}}
{{- $destinations := default dict .Values.destinations -}}
{{- $backup := .Values.backup -}}
{{- with $backup.destination }}
{{- if not (hasKey $destinations .) }}
{{- fail (printf "backup.destination is %s, which is not in destinations" .) }}
{{- end }}
{{- if hasPrefix "kafka:" (default "" (get $destinations .).location) }}
{{- fail (printf "backup.destination is %s, but Kafka holds no backups" .) }}
{{- end }}
{{- range $key := list "enabled" "place" "volumeClaim" "secret" "keySecret" }}
{{- if get $backup $key }}
{{- fail (printf "backup.%s is for backup pods; unset it to use backup.destination" $key) }}
{{- end }}
{{- end }}
{{- if ne $backup.schedule "0 3 * * *" }}
{{- fail "backup.schedule is for backup pods; with backup.destination, set backup.every" }}
{{- end }}
{{- $args := ternary (list "backup" "continuous") (list "backup" "rotate" (printf "--every=%s" (default "1d" $backup.every))) $backup.continuous }}
{{- $args = concat $args (list (printf "--destination=%s" .) (printf "--in=%s" (default "." $backup.path)) (printf "--full-every=%s" $backup.fullEvery) (printf "--keep=%s" $backup.keep)) }}
---
{{ include "halcyon.hook" (merge (dict "name" "start-backup" "args" $args) $hook) }}
{{- end }}
{{- range $name, $feed := .Values.feeds }}
{{- if not (hasKey $destinations $feed.destination) }}
{{- fail (printf "feeds.%s.destination is %s, which is not in destinations" $name $feed.destination) }}
{{- end }}
{{- if hasPrefix "s3:" (default "" (get $destinations $feed.destination).location) }}
{{- fail (printf "feeds.%s.destination is %s, but a bucket holds no feeds" $name $feed.destination) }}
{{- end }}
{{- if not (or $feed.tables (hasKey $feed "keys")) }}
{{- fail (printf "feeds.%s needs tables or keys" $name) }}
{{- end }}
{{- $sql := "CREATE FEED FOR" }}
{{- with $feed.tables }}{{ $sql = printf "%s TABLE %s" $sql (join ", " .) }}{{ end }}
{{- if hasKey $feed "keys" }}{{ $sql = printf "%s KEYS '%s'" $sql (replace "'" "''" $feed.keys) }}{{ end }}
{{- $sql = printf "%s TO \"%s\" '%s'" $sql $feed.destination $feed.path }}
{{- with list (and $feed.initialScan "initial_scan") (and $feed.before "before") | compact }}
{{- $sql = printf "%s WITH (%s)" $sql (join ", " .) }}
{{- end }}
{{- /* Kubernetes expands $(NAME) in arguments, and reads $$ as $. */}}
{{- $args := list "sql" (printf "--execute=%s" $sql | replace "$" "$$") }}
{{- with $feed.database }}{{ $args = append $args (printf "--database=%s" . | replace "$" "$$") }}{{ end }}
---
{{ include "halcyon.hook" (merge (dict "name" (printf "feed-%s" $name) "args" $args) $hook) }}
{{- end }}
