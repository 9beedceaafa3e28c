{{- if and .Values.tls.issuer.name .Values.tls.nodeSecret -}}
{{- fail "give tls.issuer.name or secrets of your own, not both" -}}
{{- end -}}
{{- if and .Values.tls.caSecret (or .Values.tls.issuer.name .Values.tls.nodeSecret) -}}
{{- fail "give only one of tls.caSecret, tls.issuer.name and secrets of your own" -}}
{{- end -}}
{{- if and .Values.tls.enabled (ne (empty .Values.tls.nodeSecret) (empty .Values.tls.routerSecret)) -}}
{{- fail "tls.nodeSecret and tls.routerSecret must be given together: both rest on one authority" -}}
{{- end -}}
{{- if and .Values.tls.nodeSecret (or .Values.tls.extraDnsNames .Values.tls.extraIpAddresses) -}}
{{- fail "tls.extraDnsNames and tls.extraIpAddresses cannot change secrets of your own: put the names into the certificate of tls.routerSecret" -}}
{{- end -}}
{{- if and .Values.tls.enabled (not .Values.tls.nodeSecret) -}}
{{- $full := include "halcyon.fullname" . -}}
{{- $domain := printf "%s.svc.%s" .Release.Namespace .Values.clusterDomain -}}
{{- $nodeNames := list (printf "*.%s-nodes.%s" $full $domain) -}}
{{- $names := list "localhost" -}}
{{- range $service := list $full (printf "%s-routers" $full) -}}
{{- $names = concat $names (list $service (printf "%s.%s" $service $.Release.Namespace) (printf "%s.%s.svc" $service $.Release.Namespace) (printf "%s.%s" $service $domain)) -}}
{{- end -}}
{{- $names = concat $names (default list .Values.tls.extraDnsNames) | uniq -}}
{{- $addresses := concat (list "127.0.0.1") (default list .Values.tls.extraIpAddresses) | uniq -}}
{{- if .Values.tls.issuer.name }}
{{- range $part, $dns := dict "node" $nodeNames "router" $names }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $full }}-{{ $part }}
  labels:
    {{- include "halcyon.labels" $ | nindent 4 }}
spec:
  secretName: {{ $full }}-{{ $part }}-tls
  commonName: {{ $part }}
  dnsNames: {{- toYaml $dns | nindent 4 }}
  ipAddresses: {{- ternary $addresses (list "127.0.0.1") (eq $part "router") | toYaml | nindent 4 }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {{- toYaml $.Values.tls.issuer | nindent 4 }}
{{- end }}
{{- else }}
{{- /* Upgrades and reinstalls keep what is there, also if the CA has been taken out of the cluster. */ -}}
{{- $extra := concat (default list .Values.tls.extraDnsNames) (default list .Values.tls.extraIpAddresses) | sortAlpha | join "," -}}
{{- $secrets := dict -}}
{{- $issuedFor := "" -}}
{{- $caSecret := default (printf "%s-ca" $full) .Values.tls.caSecret -}}
{{- /* Only a real API server reports kinds; without one there is nothing to look up. */ -}}
{{- if or .Release.IsUpgrade (.Capabilities.APIVersions.Has "v1/Secret") -}}
{{- range $name := list "ca" "node-tls" "router-tls" -}}
{{- with lookup "v1" "Secret" $.Release.Namespace (ternary $caSecret (printf "%s-%s" $full $name) (eq $name "ca")) -}}
{{- $_ := set $secrets $name (default dict .data) -}}
{{- if eq $name "router-tls" -}}
{{- $issuedFor = dig "metadata" "annotations" "halcyon.io/extra-names" "" . -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if not $secrets -}}
{{- if .Values.tls.caSecret -}}
{{- fail (printf "tls.caSecret: Helm finds no secret %s in the namespace %s" $caSecret .Release.Namespace) -}}
{{- else if .Values.cluster.join -}}
{{- fail "cluster.join needs the CA of the cluster to join: set tls.caSecret, tls.issuer.name, or tls.nodeSecret and tls.routerSecret" -}}
{{- end -}}
{{- $new := genCA "Halcyon CA" 3650 -}}
{{- $_ := set $secrets "ca" (dict "ca.crt" (b64enc $new.Cert) "ca.key" (b64enc $new.Key)) -}}
{{- end -}}
{{- $needed := list -}}
{{- if not (hasKey $secrets "node-tls") -}}{{- $needed = append $needed "node" -}}{{- end -}}
{{- if or (not (hasKey $secrets "router-tls")) (ne $issuedFor $extra) -}}{{- $needed = append $needed "router" -}}{{- end -}}
{{- range $part := $needed -}}
{{- $kept := default dict $secrets.ca -}}
{{- $signs := and (get $kept "ca.crt") (get $kept "ca.key") -}}
{{- range $other := pick $secrets "node-tls" "router-tls" -}}
{{- $signs = and $signs (contains (get $kept "ca.crt" | b64dec | trim) (get $other "ca.crt" | b64dec)) -}}
{{- end -}}
{{- if not $signs -}}
{{- fail (printf "a %s certificate must be issued, but the secret %s does not hold the CA that the kept secrets trust, with its key: put it back, or delete %s-ca, %s-node-tls and %s-router-tls to start with a new CA" $part $caSecret $full $full $full) -}}
{{- end -}}
{{- $ca := buildCustomCert (get $kept "ca.crt") (get $kept "ca.key") -}}
{{- $forRouter := eq $part "router" -}}
{{- $issued := genSignedCert $part (ternary $addresses list $forRouter) (ternary $names $nodeNames $forRouter) 3650 $ca -}}
{{- $secret := printf "%s-tls" $part -}}
{{- $trusted := dig $secret "ca.crt" (get $kept "ca.crt") $secrets -}}
{{- $_ := set $secrets $secret (dict "ca.crt" $trusted "tls.crt" (b64enc $issued.Cert) "tls.key" (b64enc $issued.Key)) -}}
{{- end -}}
{{- if .Values.tls.caSecret -}}{{- $_ := unset $secrets "ca" -}}{{- end -}}
{{- range $name, $data := $secrets }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $full }}-{{ $name }}
  labels:
    {{- include "halcyon.labels" $ | nindent 4 }}
  annotations:
    # The authority may have signed certificates of users.
    helm.sh/resource-policy: keep
    {{- if and $extra (eq $name "router-tls") }}
    halcyon.io/extra-names: {{ $extra | quote }}
    {{- end }}
type: Opaque
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
