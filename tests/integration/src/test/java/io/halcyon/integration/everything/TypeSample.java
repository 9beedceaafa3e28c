package io.halcyon.integration.everything;

import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.PartitionHash;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.encoding.KeyTypes;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;

/// A type with two values, of which the first sorts first.
///
/// @param name identifies it in the names of columns and tables
/// @param sql the type as a cast names it
/// @param rules a built-in type to which the same rules for columns and keys apply
/// @param collation the `COLLATE` clause of its columns; empty for none
public record TypeSample(
    String name, String sql, SqlType rules, String collation, String first, String second) {

  String declaration() {
    return collation.isEmpty() ? sql : sql + " " + collation;
  }

  /// Returns the first or the second value as an expression.
  String value(int number) {
    return literal(number) + "::" + sql;
  }

  String literal(int number) {
    return hasInput() ? Sql.literal(number == 1 ? first : second) : "NULL";
  }

  /// Returns a sample whose values are the same in every copy of the database. A restore refuses to
  /// change the OIDs in a partition key.
  TypeSample withFixedValues() {
    return Types.namesObjects(rules) && hasInput()
        ? new TypeSample(name, sql, rules, collation, "0", first)
        : this;
  }

  boolean hasInput() {
    return !first.equals("NULL");
  }

  boolean isUserDefined() {
    return sql.startsWith("objects.");
  }

  /// Returns whether a permanent table can have a column of it.
  boolean isStorable() {
    return ValueCodec.writes(rules)
        && passes(() -> ColumnRules.requireStorable(rules, name, new Position(0)));
  }

  boolean isOrdered() {
    return isStorable() && passes(() -> KeyTypes.require(rules));
  }

  boolean isHashable() {
    return isOrdered() && PartitionHash.supports(rules);
  }

  boolean hasArrayType() {
    return isStorable() && Types.arrayOf(rules) != null;
  }

  boolean hasOrderedArrays() {
    SqlType array = Types.arrayOf(rules);
    return array != null && isOrdered() && passes(() -> KeyTypes.require(array));
  }

  private static boolean passes(Runnable rule) {
    try {
      rule.run();
      return true;
    } catch (SqlError _) {
      return false;
    }
  }
}
