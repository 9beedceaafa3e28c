/// Applies the effects of a log entry as one batch with its position (S1).
///
/// Must not know of Raft beyond an entry's term and index. Start reading at {@link
/// io.halcyon.raftstorage.engine.write.StoreWriter}.
@NullMarked
package io.halcyon.raftstorage.engine.write;

import org.jspecify.annotations.NullMarked;
