package io.halcyon.client;

import java.util.Optional;

/// The result of one action of a conditional operation or of a {@link Program}.
///
/// @param entry the entry that a get found, or the new value of an increment
/// @param existed whether the key of a delete existed
public record ActionResult(Optional<Entry> entry, boolean existed)
    implements ProgramResult.StepResult {}
