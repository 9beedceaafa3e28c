/// Starts, drives and stops the participant, which evaluates all of a leader's requests (ADR-0012).
/// Does not know how reads are served or how ownership changes. Start reading at {@link
/// io.halcyon.node.replica.evaluation.ParticipantDriver}.
@NullMarked
package io.halcyon.node.replica.evaluation;

import org.jspecify.annotations.NullMarked;
