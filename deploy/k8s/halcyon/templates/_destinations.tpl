{{/* The routers' settings for .Values.destinations. A destination's files are below /destinations/NAME. */}}
{{- define "halcyon.destinationSettings" -}}
{{- $settings := dict -}}
{{- range $name, $each := .Values.destinations -}}
{{- if eq (not $each.location) (not $each.volumeClaim) -}}
{{- fail (printf "destinations.%s needs either a location or a volumeClaim" $name) -}}
{{- end -}}
{{- $home := printf "/destinations/%s" $name -}}
{{- $own := dict "locations" (default (printf "%s/data" $home) $each.location) "regions" $each.region "endpoints" $each.endpoint -}}
{{- $_ := set $own "credential-files" (and $each.secret (printf "%s/secret/credentials" $home)) -}}
{{- $_ := set $own "key-files" (and $each.keySecret (printf "%s/key/key" $home)) -}}
{{- range $kind, $value := $own -}}
{{- if $value -}}
{{- $key := printf "router.destinations.%s" $kind -}}
{{- if hasKey (default dict $.Values.router.settings) $key -}}
{{- fail (printf "router.settings has %s, which destinations.%s sets too" $key $name) -}}
{{- end -}}
{{- $_ := set $settings $key (list (get $settings $key) (printf "%s=%s" $name $value) | compact | join ",") -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- include "halcyon.settings" $settings -}}
{{- end -}}

{{/* Secrets are mounted as directories, so that a changed one reaches running routers. */}}
{{- define "halcyon.destinationMounts" -}}
{{- range $name, $each := .Values.destinations }}
{{- range $part, $source := dict "data" $each.volumeClaim "secret" $each.secret "key" $each.keySecret }}
{{- if $source }}
- {name: {{ $part }}-{{ replace "_" "-" $name }}, mountPath: /destinations/{{ $name }}/{{ $part }}, readOnly: {{ ne $part "data" }}}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "halcyon.destinationVolumes" -}}
{{- range $name, $each := .Values.destinations }}
{{- with $each.volumeClaim }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace . }}
{{- if and $claim (not (has "ReadWriteMany" $claim.spec.accessModes)) }}
{{- fail (printf "destinations.%s: all routers write to the claim %s, so it must be ReadWriteMany" $name .) }}
{{- end }}
- name: data-{{ replace "_" "-" $name }}
  persistentVolumeClaim: {claimName: {{ quote . }}}
{{- end }}
{{- with $each.secret }}
- name: secret-{{ replace "_" "-" $name }}
  secret: {secretName: {{ quote . }}, defaultMode: 288, items: [{key: credentials, path: credentials}]}
{{- end }}
{{- with $each.keySecret }}
- name: key-{{ replace "_" "-" $name }}
  secret: {secretName: {{ quote . }}, defaultMode: 288, items: [{key: key, path: key}]}
{{- end }}
{{- end }}
{{- end -}}
