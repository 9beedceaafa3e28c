package io.halcyon.sql.catalog;

import org.jspecify.annotations.Nullable;

/// The definition of a user-defined aggregate.
///
/// @param transition id of the transition function, which takes the state and a row's arguments
/// @param finish id of the final function; 0 for none
/// @param finishExtra whether the final function also takes a NULL for each argument
/// @param stateType OID
/// @param initial the initial state, as text; null for NULL
public record AggregateDefinition(
    int transition, int finish, boolean finishExtra, int stateType, @Nullable String initial) {}
