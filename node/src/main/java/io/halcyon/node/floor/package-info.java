/// Runs the floor protocol of module `txn` on a node: holds and grants timestamp leases (C4), and
/// delays responses until every leader's clock has reached their timestamps (C2).
@NullMarked
package io.halcyon.node.floor;

import org.jspecify.annotations.NullMarked;
