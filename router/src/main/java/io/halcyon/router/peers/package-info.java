/// Cluster-wide views of sessions and transactions. The router that receives a request combines its
/// own data with that of its peers (docs/internals/read-write-path.md#router-fan-out). The package
/// does not depend on the transport. Start at {@link io.halcyon.router.peers.PeerRouters}.
@NullMarked
package io.halcyon.router.peers;

import org.jspecify.annotations.NullMarked;
