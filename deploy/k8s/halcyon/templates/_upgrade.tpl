{{/* Checks against the running objects. Where Helm cannot look (helm template, Argo CD), they pass. */}}

{{/* A quantity such as 1.5Gi in bytes. The API server rewrites quantities, so their texts cannot be compared. */}}
{{- define "halcyon.bytes" -}}
{{- $number := regexFind "^[0-9.]+" (toString .) -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}
{{- mulf $number (get $units (trimPrefix $number (toString .))) | ceil | int64 -}}
{{- end -}}

{{/* Not empty once the release has had a cluster. Nodes that then lose all volumes must not create another. */}}
{{- define "halcyon.bootstrapped" -}}
{{- $full := include "halcyon.fullname" . -}}
{{- $nodes := default dict (lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-node" $full)) -}}
{{- $contacts := default dict (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-contacts" $full)) -}}
{{- if or (int (dig "status" "readyReplicas" 0 $nodes)) (eq (toString (dig "data" "count" "" $contacts)) "0") -}}true{{- end -}}
{{- end -}}

{{/* A release that may still create a cluster would create a second one beside this release, if it lost all volumes. */}}
{{- define "halcyon.checkJoined" -}}
{{- range .Values.cluster.join -}}
  {{- /* POD.SERVICE[.NAMESPACE[.svc[.DOMAIN]]]:PORT */ -}}
  {{- $labels := splitList "." (first (splitList ":" .)) -}}
  {{- $domain := join "." (slice $labels (min 4 (len $labels))) -}}
  {{- if and (gt (len $labels) 1) (hasSuffix "-nodes" (index $labels 1)) (has $domain (list "" $.Values.clusterDomain)) -}}
    {{- $other := trimSuffix "-nodes" (index $labels 1) -}}
    {{- $namespace := index (append $labels $.Release.Namespace) 2 -}}
    {{- $contacts := default dict (lookup "v1" "ConfigMap" $namespace (printf "%s-contacts" $other)) -}}
    {{- if ne (toString (dig "data" "count" "0" $contacts)) "0" -}}
      {{- fail (printf "the nodes of %s in namespace %s would create a second cluster if they lost their volumes. Once they are ready, run helm upgrade --reuse-values on that release with this chart, and then repeat this command" $other $namespace) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* A StatefulSet replaces one pod at a time, but a new node waits until all nodes before 0.5.0 have stopped. */}}
{{- define "halcyon.checkRelease" -}}
{{- $image := "" -}}
{{- range .running.spec.template.spec.containers -}}
  {{- if eq .name "node" -}}{{- $image = default "" .image -}}{{- end -}}
{{- end -}}
{{- $tag := regexFind "^[0-9]+[.][0-9]+[.][0-9]+" (last (splitList ":" $image)) -}}
{{- $release := default (dig "metadata" "labels" "app.kubernetes.io/version" "" .running) $tag -}}
{{- $pods := add (int .running.spec.replicas) (int (dig "status" "replicas" 0 .running)) -}}
{{- if and $pods (regexMatch "^0[.][1-4][.]" $release) (ne $image (include "halcyon.image" .root)) -}}
  {{- $full := include "halcyon.fullname" .root -}}
  {{- fail (join "\n" (list
    (printf "the nodes run %s, and only 0.5.0 can be upgraded one pod at a time. Either upgrade release by release to 0.5.0 and finalize each upgrade, or stop the cluster with this command, wait until its pods are gone, and repeat this upgrade, which then migrates the data:" $release)
    (printf "  kubectl -n %s scale --replicas=0 deployment/%s-router statefulset/%s-node" .root.Release.Namespace $full $full))) -}}
{{- end -}}
{{- end -}}

{{/* Kubernetes refuses any change of volumeClaimTemplates, without naming the field, and after Helm has changed other objects. */}}
{{- define "halcyon.checkStorage" -}}
{{- $storage := .root.Values.node.storage -}}
{{- $claim := (first .running.spec.volumeClaimTemplates).spec -}}
{{- $size := $claim.resources.requests.storage -}}
{{- $class := default "" $claim.storageClassName -}}
{{- $kubectl := printf "kubectl -n %s" .root.Release.Namespace -}}
{{- if ne $class (default "" $storage.className) -}}
  {{- fail (printf "node.storage.className is %q, but the nodes were created with %q, and Kubernetes cannot change it. To move to another class, join a new release and decommission these nodes: see docs/operate/kubernetes.md" (default "" $storage.className) $class) -}}
{{- end -}}
{{- $growth := sub (include "halcyon.bytes" $storage.size) (include "halcyon.bytes" $size) -}}
{{- if lt $growth 0 -}}
  {{- fail (printf "node.storage.size is %s, but the nodes were created with %v, and Kubernetes cannot shrink volumes. Set node.storage.size=%v" $storage.size $size $size) -}}
{{- else if gt $growth 0 -}}
  {{- $claims := list -}}
  {{- range until (int .running.spec.replicas) -}}
    {{- $claims = append $claims (printf "data-%s-%d" $.running.metadata.name .) -}}
  {{- end -}}
  {{- fail (join "\n" (list
    (printf "node.storage.size is %s, but the nodes were created with %v, and Helm cannot enlarge their volumes. Run these commands, which stop no pod, and then repeat this upgrade:" $storage.size $size)
    (printf `  %s patch pvc %s -p '{"spec":{"resources":{"requests":{"storage":"%s"}}}}' &&` $kubectl (join " " $claims) $storage.size)
    (printf "  %s delete statefulset %s --cascade=orphan" $kubectl .running.metadata.name))) -}}
{{- end -}}
{{- end -}}

{{/* Pods without the preStop hook stop whenever they are told to. Kubernetes replaces pods from the highest ordinal down, and
     does not look at lower ones. So it would stop a ready pod while one below it is unavailable. */}}
{{- define "halcyon.checkUnguardedRestart" -}}
{{- $guarded := false -}}
{{- range .running.spec.template.spec.containers -}}
  {{- if and (eq .name "node") (dig "lifecycle" "preStop" false .) -}}{{- $guarded = true -}}{{- end -}}
{{- end -}}
{{- if and (not $guarded) (lt (int (dig "status" "readyReplicas" 0 .running)) (int .running.spec.replicas)) -}}
  {{- $unready := list -}}
  {{- range until (int .running.spec.replicas) -}}
    {{- $name := printf "%s-%d" $.running.metadata.name . -}}
    {{- $ready := false -}}
    {{- range dig "status" "conditions" list (default dict (lookup "v1" "Pod" $.root.Release.Namespace $name)) -}}
      {{- if and (eq .type "Ready") (eq .status "True") -}}{{- $ready = true -}}{{- end -}}
    {{- end -}}
    {{- if not $ready -}}
      {{- $unready = append $unready $name -}}
    {{- else if $unready -}}
      {{- fail (printf "this upgrade would restart %s while %s is not ready, which can cost shards their quorum, and the running pods cannot wait for it. Repeat it when all nodes are ready. To upgrade regardless, set node.quorumWaitSeconds=0 for this one upgrade" $name (join ", " $unready)) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}
