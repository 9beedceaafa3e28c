/// Sequences: their stored positions, the values that a statement reserves, and a session's
/// `currval` and `lastval`. Knows no statement. Start with `SessionSequences`.
@NullMarked
package io.halcyon.sql.engine.sequence;

import org.jspecify.annotations.NullMarked;
