package io.halcyon.sql.bound;

/// One sort key.
public record SortKey(BoundExpression expression, boolean descending, boolean nullsFirst) {}
