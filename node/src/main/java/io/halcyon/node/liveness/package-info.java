/// Runs the liveness protocol of module `txn` on a node: renews the liveness lease (C3), decides
/// which lease a replica needs in order to serve (C4), and measures latency and disk stalls.
@NullMarked
package io.halcyon.node.liveness;

import org.jspecify.annotations.NullMarked;
