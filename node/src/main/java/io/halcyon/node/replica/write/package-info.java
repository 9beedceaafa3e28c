/// The part of the write path that both leader modes share: admission, group commit, proposing
/// entries and responding. Does not know which mode evaluates the writes. Start reading at {@link
/// io.halcyon.node.replica.write.WriteQueue}, then {@link
/// io.halcyon.node.replica.write.EntryProposer}.
@NullMarked
package io.halcyon.node.replica.write;

import org.jspecify.annotations.NullMarked;
