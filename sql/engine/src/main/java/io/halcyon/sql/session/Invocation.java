package io.halcyon.sql.session;

import io.halcyon.sql.statement.Prepared;
import org.jspecify.annotations.Nullable;

/// A prepared statement with its parameter values.
///
/// @param described whether the client has received the result's description and relies on it
record Invocation(Prepared prepared, @Nullable Object[] parameters, boolean described) {}
