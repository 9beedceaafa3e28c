package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the rows of a system table by column name. Unset columns are NULL. Not thread-safe.
public final class SystemRows {
  private final RelationDescriptor relation;
  private final Map<String, Integer> ordinals = new HashMap<>();
  private final List<@Nullable Object[]> rows = new ArrayList<>();
  private @Nullable Object[] row = {};

  SystemRows(RelationDescriptor relation) {
    this.relation = relation;
    for (int i = 0; i < relation.columns().size(); i++) {
      ordinals.put(relation.columns().get(i).name(), i);
    }
  }

  /// Begins the next row.
  public SystemRows next() {
    row = new @Nullable Object[relation.columns().size()];
    rows.add(row);
    return this;
  }

  /// Sets a column of the current row. An `Integer` is widened if necessary, and an ACL may be an
  /// array of text.
  public SystemRows set(String column, @Nullable Object value) {
    Integer ordinal = ordinals.get(column);
    if (ordinal == null) {
      throw new IllegalArgumentException("no column " + column + " in " + relation.name());
    }
    SqlType type = relation.columns().get(ordinal).type();
    row[ordinal] =
        switch (value) {
          case Integer number when type.physicalType() == PhysicalType.LONG ->
              (Object) number.longValue();
          case SqlArray items when type.name().equals("_aclitem") ->
              SqlArray.of(Types.elementOf(type), items.elements());
          case null, default -> value;
        };
    return this;
  }

  /// Sets all columns of the types `int8`, `float8` and `numeric` to zero.
  public SystemRows zeros() {
    for (int i = 0; i < row.length; i++) {
      row[i] =
          switch (relation.columns().get(i).type().name()) {
            case "int8" -> 0L;
            case "float8" -> 0.0;
            case "numeric" -> Numeric.of(0);
            default -> row[i];
          };
    }
    return this;
  }

  /// Sets several columns to the same value.
  public SystemRows all(@Nullable Object value, String... columns) {
    for (String column : columns) {
      var _ = set(column, value);
    }
    return this;
  }

  List<@Nullable Object[]> list() {
    return rows;
  }

  /// Copies the same-named columns from a row of another table. Does nothing for null.
  public SystemRows copy(@Nullable SystemRow other) {
    if (other != null) {
      other.ordinals().keySet().stream()
          .filter(ordinals::containsKey)
          .forEach(column -> set(column, other.get(column)));
    }
    return this;
  }

  /// Sets the three columns by which `information_schema` names an object.
  public SystemRows qualified(String prefix, SessionContext session, String schema, String name) {
    return set(prefix + "_catalog", session.database())
        .set(prefix + "_schema", schema)
        .set(prefix + "_name", name);
  }

  List<SystemRow> named() {
    return rows.stream().map(values -> new SystemRow(ordinals, values)).toList();
  }

  public void removeDuplicates() {
    Set<List<@Nullable Object>> seen = new HashSet<>();
    rows.removeIf(values -> !seen.add(Arrays.asList(values)));
  }
}
