#!/usr/bin/env bash
# A real Kubernetes of several machines on one Linux host, without a registry of images: to try the chart where kind cannot be had.
#
#   kubernetes.sh up [MACHINES]     starts it; 4 machines, m1 to m4, each in a zone of its own
#   kubernetes.sh load IMAGE        copies an image from Docker to all machines
#   kubernetes.sh run COMMAND...    runs kubectl, helm or a client where it reaches the API, pods and services
#   kubernetes.sh kill|boot N       cuts machine N's power, or gives it back
#   kubernetes.sh down              ends it and deletes everything
#
# Needs root, Docker with the image halcyon-base (deploy/docker/prepare-debian.sh), and on the PATH: etcd, coredns, kube-apiserver,
# kube-controller-manager, kube-scheduler, kubelet, kube-proxy, kubectl, containerd, ctr, runc, ip, iptables, openssl. CNI_PATH is where
# the plugins bridge, host-local and loopback are (/usr/lib/cni). A machine is a set of namespaces; the host's network is not touched.
# Nothing here enforces a NetworkPolicy.
set -euo pipefail
work=${TRIAL_WORK:-${TMPDIR:-/tmp}/halcyon-kubernetes}
name=halcyon-k8s
api=10.77.0.1
self=$(readlink -f "${BASH_SOURCE[0]}")
export KUBECONFIG=$work/kubeconfig

say() { printf 'kubernetes: %s\n' "$*" >&2; }
machines() { seq "$(cat "$work/machines")"; }
# shellcheck disable=SC2016 # expanded in the new namespace, whose mounts are its own
inside=(ip netns exec "$name" bash -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"' "$work/resolv.conf")
run() { "${inside[@]}" "$@"; }

await() { # what command...
  local end=$((SECONDS + 120))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { say "gave up waiting for $1; the logs are in $work" && exit 1; }
    sleep 0.5
  done
}

# The first process of a namespace takes all others with it when it ends.
power_on() { # network name function argument
  setsid ip netns exec "$1" unshare --pid --mount-proc --uts --ipc --kill-child "$self" "${@:3}" >"$work/$2.log" 2>&1 </dev/null &
  echo $! >"$work/$2.pid"
}

power_off() {
  local pid
  pid=$(cat "$work/$1.pid" 2>/dev/null) || return 0
  if grep -qsF "$self" "/proc/$pid/cmdline"; then kill -9 "$pid"; fi
  rm "$work/$1.pid"
}

credentials() {
  openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=trial -addext "subjectAltName=IP:$api" \
    -keyout "$work/api.key" -out "$work/api.crt" 2>/dev/null
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >"$work/tokens"
  {
    kubectl config set-cluster trial --server=https://$api:6443 --certificate-authority="$work/api.crt"
    kubectl config set-credentials admin --token="$token"
    kubectl config set-context trial --cluster=trial --user=admin
    kubectl config use-context trial
  } >/dev/null
}

control_plane() {
  cd "$work"
  etcd --data-dir etcd >etcd.log 2>&1 &
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$api --service-cluster-ip-range=10.79.0.0/24 \
    --tls-cert-file=api.crt --tls-private-key-file=api.key --token-auth-file=tokens --authorization-mode=RBAC \
    --service-account-issuer=trial --service-account-key-file=api.key --service-account-signing-key-file=api.key \
    --kubelet-preferred-address-types=InternalIP >apiserver.log 2>&1 &
  await "the API server" kubectl get --raw /readyz
  kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --root-ca-file=api.crt >controllers.log 2>&1 &
  kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false >scheduler.log 2>&1 &
  # As kubeadm sets it up: answers are kept for 30 s, also that there is no such name.
  printf '.:53 {\n kubernetes cluster.local in-addr.arpa {\n  kubeconfig %s trial\n  ttl 30\n }\n cache 30\n}\n' "$KUBECONFIG" >Corefile
  coredns -conf Corefile >dns.log 2>&1 &
  wait
}

wire() {
  local m=$name-m$1 other
  ip netns add "$m"
  ip -n $name link add "m$1" master hub up type veth peer name eth0 netns "$m"
  ip -n "$m" addr add "10.77.0.1$1/24" dev eth0
  ip -n "$m" link set lo up
  ip -n "$m" link set eth0 up
  ip -n "$m" route add default via $api
  ip netns exec "$m" sysctl -qw net.ipv4.ip_forward=1
  for other in $(machines); do
    [ "$other" = "$1" ] || ip -n "$m" route add "10.78.$other.0/24" via "10.77.0.1$other"
  done
  ip -n $name route replace "10.78.$1.0/24" via "10.77.0.1$1"
}

configure() {
  local home=$work/m$1
  mkdir -p "$home"/{cni,lib,log}
  cat >"$home/cni/pods.conflist" <<TEXT
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "isGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.78.$1.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}
TEXT
  cat >"$home/containerd.toml" <<TEXT
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "halcyon-pause"
  restrict_oom_score_adj = true
  cni = {bin_dir = "${CNI_PATH:-/usr/lib/cni}", conf_dir = "$home/cni"}
[plugins."io.containerd.internal.v1.opt"]
  path = "$home/opt"
TEXT
  cat >"$home/kubelet.yaml" <<TEXT
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupRoot: /$name-m$1
clusterDNS: [$api]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: $home/plugins
failSwapOn: false
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: 1%}
TEXT
}

cgroups() { if [ -f /sys/fs/cgroup/cgroup.controllers ]; then echo /sys/fs/cgroup; else ls -d /sys/fs/cgroup/*/; fi; }

machine() {
  local home=$work/m$1 setting root
  hostname "m$1"
  # ip netns has mounted a /sys without them.
  mount --rbind "$work/cgroup" /sys/fs/cgroup
  mount -t tmpfs tmpfs /run
  mount --bind "$home/lib" /var/lib
  mount --bind "$home/log" /var/log
  # The kubelet insists on these, which are the whole host's: it is shown copies.
  for setting in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_maxkeys kernel/keys/root_maxbytes; do
    cat "/proc/sys/$setting" >"/run/${setting##*/}"
    mount --bind "/run/${setting##*/}" "/proc/sys/$setting"
  done
  mount --make-rshared /
  for root in $(cgroups); do mkdir -p "$root/$name-m$1"; done
  # Else all of a machine would get as much of the processor as one thread outside.
  echo 1000 2>/dev/null >"/sys/fs/cgroup/$name-m$1/cpu.weight" || echo 10240 >"/sys/fs/cgroup/cpu/$name-m$1/cpu.shares"
  for setting in /sys/fs/cgroup/cpuset/cpuset.{cpus,mems}; do
    [ ! -f "$setting" ] || cat "$setting" >"/sys/fs/cgroup/cpuset/$name-m$1/${setting##*/}"
  done
  containerd --config "$home/containerd.toml" >"$home/containerd.log" 2>&1 &
  await containerd ctr version
  kube-proxy --kubeconfig="$KUBECONFIG" --cluster-cidr=10.78.0.0/16 --conntrack-max-per-core=0 --oom-score-adj=0 >"$home/proxy.log" 2>&1 &
  kubelet --kubeconfig="$KUBECONFIG" --config="$home/kubelet.yaml" --node-ip="10.77.0.1$1" \
    --node-labels="topology.kubernetes.io/zone=z$1" >"$home/kubelet.log" 2>&1 &
  wait
}

boot() {
  # shellcheck disable=SC2016 # expanded in the new namespace
  unshare --mount bash -c 'mount --rbind /sys/fs/cgroup "$1/cgroup" && "$2" boot-here "$3"' - "$work" "$self" "$1"
  await "machine $1" run kubectl wait --for=condition=Ready "node/m$1" --timeout=2s
}

# Four for each machine; a pod that has taken one stays with that machine.
volumes() {
  local disk
  for disk in a b c d; do
    mkdir -p "$work/m$1/$disk"
    cat <<TEXT
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: m$1-$disk}
spec:
  storageClassName: local
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $work/m$1/$disk}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [m$1]}]}]}}
TEXT
  done
}

load() {
  local m imports=()
  docker save "$1" -o "$work/image.tar"
  for m in $(machines); do
    nsenter --all --target "$(pgrep --parent "$(cat "$work/m$m.pid")")" ctr -n k8s.io images import "$work/image.tar" >/dev/null &
    imports+=($!)
  done
  for m in "${imports[@]}"; do wait "$m"; done
  rm "$work/image.tar"
}

up() {
  local m
  mkdir -m 700 "$work" "$work/cgroup" || { say "end the last one first: $0 down" && exit 1; }
  echo "${1:-4}" >"$work/machines"
  echo "nameserver $api" >"$work/resolv.conf"
  credentials
  ip netns add $name
  ip -n $name link set lo up
  ip -n $name link add hub up type bridge
  ip -n $name addr add $api/24 dev hub
  say "starting the control plane"
  power_on $name control control_plane
  await "the API server" run kubectl get --raw /readyz
  for m in $(machines); do
    say "starting machine $m"
    wire "$m"
    configure "$m"
    boot "$m"
    volumes "$m" | run kubectl apply -f - >/dev/null
  done
  # Services are reached by way of the first machine.
  ip -n $name route add 10.79.0.0/24 via 10.77.0.11
  run kubectl apply -f - >/dev/null <<TEXT
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
TEXT
  printf 'FROM halcyon-base\nUSER 65535\nENTRYPOINT ["bash", "-c", "trap exit TERM; sleep infinity & wait"]\n' | docker build -q -t halcyon-pause - >/dev/null
  load halcyon-pause
  run kubectl get nodes
}

down() {
  local m root
  [ -f "$work/machines" ] || return 0
  for m in $(machines); do
    power_off "m$m"
    ip netns delete "$name-m$m" 2>/dev/null || true
    for root in $(cgroups); do
      [ ! -d "$root/$name-m$m" ] || await "the processes of machine $m to end" find "$root/$name-m$m" -depth -type d -delete
    done
  done
  power_off control
  ip netns delete $name
  rm -rf --one-file-system "$work"
}

case ${1:-} in
  run) exec "${inside[@]}" "${@:2}" ;;
  up | down | load | boot | control_plane | machine) "$@" ;;
  boot-here) power_on "$name-m$2" "m$2" machine "$2" ;;
  kill) power_off "m$2" ;;
  *) sed -n '2,/^set /s/^# \?//p' "$self" >&2 && exit 2 ;;
esac
