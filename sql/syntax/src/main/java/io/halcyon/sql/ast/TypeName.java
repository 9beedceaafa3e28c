package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A type as written. Standard SQL type names are already mapped to `pg_catalog`: `integer` is
/// `pg_catalog.int4`.
///
/// @param setOf whether `SETOF` precedes it (results of functions)
/// @param percentType whether the name is a column's and `%TYPE` follows it
/// @param modifiers the parenthesized length, precision or scale
/// @param intervalFields the fields of an interval, in upper case (`DAY TO SECOND`); otherwise null
/// @param arrayBounds the size of each dimension, -1 where none is given; empty if the type is not
///   an array
public record TypeName(
    Position at,
    boolean setOf,
    QualifiedName name,
    boolean percentType,
    List<Expression> modifiers,
    @Nullable String intervalFields,
    List<Integer> arrayBounds) {}
