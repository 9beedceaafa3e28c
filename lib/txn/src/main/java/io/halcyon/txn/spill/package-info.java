/// The writes of a large transaction in temporary files, as sorted runs.
///
/// Start with {@link io.halcyon.txn.spill.SpilledWrites}. It knows nothing of shards, and reaches
/// the disk only through {@link io.halcyon.txn.spill.SpillStore}.
@NullMarked
package io.halcyon.txn.spill;

import org.jspecify.annotations.NullMarked;
