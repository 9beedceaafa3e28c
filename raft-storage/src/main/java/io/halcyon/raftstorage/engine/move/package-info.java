/// Finds the raw records of some tokens, to copy them to another shard, and tracks the writes to
/// them meanwhile.
///
/// Must not know the steps of a move or a split. Start reading at {@link
/// io.halcyon.raftstorage.engine.move.TokenRecords}.
@NullMarked
package io.halcyon.raftstorage.engine.move;

import org.jspecify.annotations.NullMarked;
