/// Removes the records that a split has left in a store: the tokens that are discarded, and the
/// compactions that drop their records.
///
/// Must not know the steps of a split or a move. Start reading at {@link
/// io.halcyon.raftstorage.engine.purge.DiscardedTokens}.
@NullMarked
package io.halcyon.raftstorage.engine.purge;

import org.jspecify.annotations.NullMarked;
