# Settings of a cluster of three machines, a, b and c. Both `halcyon node` and `halcyon router` read
# this file (--config FILE, or HALCYON_CONFIG) and each takes its own part. What is not here has its
# default; `halcyon config node --config FILE` shows everything.
node:
  data: /var/lib/halcyon
  rpc-listen: 0.0.0.0:7410
  peer-listen: 0.0.0.0:7411
  http-listen: 0.0.0.0:7481
  # Under which name the others reach this machine; better set per machine, by HALCYON_NODE_ADVERTISE_HOST.
  advertise-host: a
  # Made by `halcyon cert`, see docs/operate/security.md.
  tls:
    ca: /etc/halcyon/ca.crt
    cert: /etc/halcyon/node.crt
    key: /etc/halcyon/node.key
  membership:
    join: [a:7410, b:7410, c:7410]
    bootstrap-nodes: 3
    replication: 3
router:
  contacts: [a:7410, b:7410, c:7410]
  listen:
    host: 0.0.0.0
  sql:
    # read-committed suits applications that never retry a transaction.
    default-isolation: serializable
  tls:
    ca: /etc/halcyon/ca.crt
    cert: /etc/halcyon/router.crt
    key: /etc/halcyon/router.key
