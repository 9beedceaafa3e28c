package io.halcyon.sql.type;

/// The in-memory representation of a SQL type: the element type of a vector's array.
public enum PhysicalType {
  /// `boolean`.
  BOOLEAN,
  /// `smallint`, `integer`, and `date` as days since 2000-01-01.
  INT,
  /// `bigint`, `oid` and its aliases, and times as microseconds (timestamps since 2000-01-01).
  LONG,
  /// `double precision`, and `real` as the `double` of the same value.
  DOUBLE,
  /// Anything else: one immutable object for each value.
  OBJECT
}
