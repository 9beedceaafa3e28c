/// Moves tokens between shards while both keep serving (rule R1: no two shards ever serve the same
/// token at overlapping times).
///
/// {@link io.halcyon.txn.movement.Movement} orders the steps for the system shard's leader. A
/// shard's leader checks each step against {@link io.halcyon.txn.movement.OwnershipFence}, so that
/// a delayed step from a replaced driver does no harm. This package does not depend on stores,
/// networks or threads. Start with `Movement`.
@NullMarked
package io.halcyon.txn.movement;

import org.jspecify.annotations.NullMarked;
