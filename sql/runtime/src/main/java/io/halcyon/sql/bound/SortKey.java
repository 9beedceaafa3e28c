package io.halcyon.sql.bound;

/// One key of an order.
public record SortKey(BoundExpression expression, boolean descending, boolean nullsFirst) {}
