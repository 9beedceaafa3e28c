# Halcyon with kubectl alone: halcyon.yaml is what the chart beside it renders, kept so by a test.
#
#   cd deploy/k8s/plain
#   halcyon cert create-ca
#   halcyon cert create-node '*.halcyon-nodes.halcyon.svc.cluster.local'
#   halcyon cert create-router halcyon halcyon-routers halcyon.halcyon.svc halcyon-routers.halcyon.svc localhost 127.0.0.1
#   kubectl create namespace halcyon
#   kubectl apply -k .
#
# Name your image below. What else you want otherwise goes into an overlay, or into `helm template`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: halcyon
resources:
  - halcyon.yaml
images:
  - name: halcyon
    newName: registry.example.com/halcyon
    newTag: 0.6.0
# For applications that never retry a transaction, uncomment this patch.
# patches:
#   - target: {kind: Deployment, name: halcyon-router}
#     patch: |-
#       - op: add
#         path: /spec/template/spec/containers/0/env/-
#         value: {name: HALCYON_ROUTER_SQL_DEFAULT_ISOLATION, value: read-committed}
generatorOptions:
  disableNameSuffixHash: true
secretGenerator:
  - name: halcyon-node-tls
    files:
      - ca.crt=certificates/ca.crt
      - tls.crt=certificates/node.crt
      - tls.key=certificates/node.key
  - name: halcyon-router-tls
    files:
      - ca.crt=certificates/ca.crt
      - tls.crt=certificates/router.crt
      - tls.key=certificates/router.key
