/// The leader's two modes and the transitions between them (ADR-0012). Does not know how reads are
/// served or how ownership changes. Start reading at {@link
/// io.halcyon.node.replica.mode.LeaderModes}.
@NullMarked
package io.halcyon.node.replica.mode;

import org.jspecify.annotations.NullMarked;
