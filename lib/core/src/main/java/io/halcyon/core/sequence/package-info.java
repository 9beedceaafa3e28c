/// The arithmetic and the stored state of SQL sequences, which routers and shard leaders share.
/// Start at `SequenceSpec`.
@NullMarked
package io.halcyon.core.sequence;

import org.jspecify.annotations.NullMarked;
