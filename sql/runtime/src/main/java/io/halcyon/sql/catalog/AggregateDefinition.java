package io.halcyon.sql.catalog;

import org.jspecify.annotations.Nullable;

/// How a user-defined aggregate is computed.
///
/// @param transition id of the function that takes the state and a row's arguments
/// @param finish id of the one that makes the result of the last state; 0 for none
/// @param finishExtra whether that one also takes a NULL for each argument
/// @param stateType OID
/// @param initial the first state, as text; null for NULL
public record AggregateDefinition(
    int transition, int finish, boolean finishExtra, int stateType, @Nullable String initial) {}
