/// Background work on a whole store: garbage collection, erasure, scrubs, hashes and checkpoints.
///
/// Must not decide when the work is due. Start reading at {@link
/// io.halcyon.raftstorage.engine.maintenance.GarbageCollector}.
@NullMarked
package io.halcyon.raftstorage.engine.maintenance;

import org.jspecify.annotations.NullMarked;
