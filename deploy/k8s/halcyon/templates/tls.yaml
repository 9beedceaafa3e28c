{{- if and .Values.tls.issuer.name .Values.tls.nodeSecret -}}
{{- fail "give tls.issuer.name or secrets of your own, not both" -}}
{{- end -}}
{{- if and .Values.tls.enabled (ne (empty .Values.tls.nodeSecret) (empty .Values.tls.routerSecret)) -}}
{{- fail "tls.nodeSecret and tls.routerSecret must be given together: both rest on one authority" -}}
{{- end -}}
{{- if and .Values.tls.enabled (not .Values.tls.nodeSecret) -}}
{{- $full := include "halcyon.fullname" . -}}
{{- $domain := printf "%s.svc.%s" .Release.Namespace .Values.clusterDomain -}}
{{- $nodeNames := list (printf "*.%s-nodes.%s" $full $domain) -}}
{{- $names := list "localhost" -}}
{{- range $service := list $full (printf "%s-routers" $full) -}}
{{- $names = concat $names (list $service (printf "%s.%s" $service $.Release.Namespace) (printf "%s.%s.svc" $service $.Release.Namespace) (printf "%s.%s" $service $domain)) -}}
{{- end -}}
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
  ipAddresses: [127.0.0.1]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {{- toYaml $.Values.tls.issuer | nindent 4 }}
{{- end }}
{{- else }}
{{- /* An upgrade keeps the certificates, also if their authority has been taken out of the cluster. */ -}}
{{- $secrets := dict -}}
{{- if .Release.IsUpgrade -}}
{{- range $name := list "ca" "node-tls" "router-tls" -}}
{{- with lookup "v1" "Secret" $.Release.Namespace (printf "%s-%s" $full $name) -}}
{{- $_ := set $secrets $name .data -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if not (and (hasKey $secrets "node-tls") (hasKey $secrets "router-tls")) -}}
{{- $ca := genCA "Halcyon CA" 3650 -}}
{{- $node := genSignedCert "node" nil $nodeNames 3650 $ca -}}
{{- $router := genSignedCert "router" (list "127.0.0.1") $names 3650 $ca -}}
{{- $_ := set $secrets "ca" (dict "ca.crt" (b64enc $ca.Cert) "ca.key" (b64enc $ca.Key)) -}}
{{- $_ := set $secrets "node-tls" (dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $node.Cert) "tls.key" (b64enc $node.Key)) -}}
{{- $_ := set $secrets "router-tls" (dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $router.Cert) "tls.key" (b64enc $router.Key)) -}}
{{- end -}}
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
type: Opaque
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
