package io.halcyon.sql.statement;

import io.halcyon.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// A value with its type.
public record TypedValue(SqlType type, @Nullable Object value) {}
