/// Movement of tokens between shards while both serve (rule R1: no two shards ever serve the same
/// token at overlapping times).
///
/// {@link io.halcyon.txn.movement.Movement} is the order of the steps, for whoever leads the system
/// shard; {@link io.halcyon.txn.movement.Tenure} is what a shard's leader checks of each step, so
/// that one which comes late, from somebody who was replaced, does no harm. Knows nothing of
/// stores, networks or threads. Start with `Movement`.
@NullMarked
package io.halcyon.txn.movement;

import org.jspecify.annotations.NullMarked;
