{{/* A pod template as YAML: `own`, the chart's, as YAML, with the map `overlay` merged into it. */}}
{{- define "halcyon.podTemplate" -}}
{{- $template := fromYaml .own -}}
{{- include "halcyon.mergeMap" (dict "into" $template "from" (deepCopy (default dict .overlay))) -}}
{{- toYaml $template -}}
{{- end -}}

{{/* Merges the map `from` into the map `into`, in place. Null removes a key. */}}
{{- define "halcyon.mergeMap" -}}
{{- $into := .into -}}
{{- $named := list "containers" "initContainers" "volumes" "volumeMounts" "env" "ports" "imagePullSecrets" -}}
{{- /* A probe or a lifecycle hook has exactly one of these. */ -}}
{{- $handlers := list "exec" "httpGet" "tcpSocket" "grpc" "sleep" -}}
{{- range $key, $value := .from -}}
  {{- $old := get $into $key -}}
  {{- if kindIs "invalid" $value -}}
    {{- $_ := unset $into $key -}}
  {{- else if and (kindIs "map" $value) (kindIs "map" $old) -}}
    {{- include "halcyon.mergeMap" (dict "into" $old "from" $value) -}}
  {{- else if and (kindIs "slice" $value) (kindIs "slice" $old) (has $key $named) -}}
    {{- include "halcyon.mergeList" (dict "into" $into "key" $key "from" $value) -}}
  {{- else if and (kindIs "slice" $value) (kindIs "slice" $old) (eq $key "envFrom") -}}
    {{- $_ := set $into $key (concat $old $value | uniq) -}}
  {{- else -}}
    {{- if and (kindIs "map" $value) (has $key $handlers) -}}
      {{- range $handlers -}}{{- $_ := unset $into . -}}{{- end -}}
    {{- end -}}
    {{- $_ := set $into $key $value -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Merges the list `from` into the list at `key` of the map `into`, in place. */}}
{{- define "halcyon.mergeList" -}}
{{- $key := .key -}}
{{- $items := get .into $key -}}
{{- $added := list -}}
{{- range $item := .from -}}
  {{- /* A volume may be mounted at several paths, and a port needs no name. */ -}}
  {{- $by := "name" -}}
  {{- if and (eq $key "volumeMounts") $item.mountPath -}}{{- $by = "mountPath" -}}{{- end -}}
  {{- if and (eq $key "ports") (not $item.name) -}}{{- $by = "containerPort" -}}{{- end -}}
  {{- if not (get $item $by) -}}
    {{- fail (printf "podTemplate: every entry of %s needs a name, but one is %s" $key (toJson $item)) -}}
  {{- end -}}
  {{- $found := false -}}
  {{- $merged := list -}}
  {{- range $old := $items -}}
    {{- if ne (toString (get $old $by)) (toString (get $item $by)) -}}
      {{- $merged = append $merged $old -}}
    {{- else -}}
      {{- $found = true -}}
      {{- /* A variable can refer only to earlier ones. */ -}}
      {{- if eq $key "env" -}}
        {{- $merged = concat $merged $added -}}
        {{- $added = list -}}
      {{- end -}}
      {{- /* Variables and volumes have one source each, so they are replaced. */ -}}
      {{- if has $key (list "env" "volumes") -}}
        {{- $merged = append $merged $item -}}
      {{- else -}}
        {{- include "halcyon.mergeMap" (dict "into" $old "from" $item) -}}
        {{- $merged = append $merged $old -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- $items = $merged -}}
  {{- if not $found -}}{{- $added = append $added $item -}}{{- end -}}
{{- end -}}
{{- $_ := set .into $key (concat $items $added) -}}
{{- end -}}
