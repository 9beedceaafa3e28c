/// The files of one replica's log: reads, checks and repairs Ratis's segments, and keeps the term,
/// the members and the sync mark.
///
/// Must not know of the state machine or of how much log to retain. Start reading at {@link
/// io.halcyon.raftstorage.ratis.files.LogSegments}.
@NullMarked
package io.halcyon.raftstorage.ratis.files;

import org.jspecify.annotations.NullMarked;
