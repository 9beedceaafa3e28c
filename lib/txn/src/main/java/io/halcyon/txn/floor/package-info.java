/// Rules C2 and C4: the floor, which every leader's clock is known to have reached, and the
/// timestamp leases that it relies on.
///
/// This package does not depend on Raft, networks or threads. Start with {@link
/// io.halcyon.txn.floor.QuorumFloor}.
@NullMarked
package io.halcyon.txn.floor;

import org.jspecify.annotations.NullMarked;
