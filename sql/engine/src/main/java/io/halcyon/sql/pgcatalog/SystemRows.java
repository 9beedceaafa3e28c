package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds the rows of a system table by column name. Unset columns are NULL. Not thread-safe.
public final class SystemRows {
  private final RelationDescriptor relation;
  private final Map<String, Integer> ordinals = new HashMap<>();
  private final List<@Nullable Object[]> rows = new ArrayList<>();
  private final @Nullable ScanConditions conditions;
  private @Nullable Object[] row = {};

  /// @param conditions null if all rows are wanted
  SystemRows(RelationDescriptor relation, @Nullable ScanConditions conditions) {
    this.relation = relation;
    this.conditions = conditions;
    for (int i = 0; i < relation.columns().size(); i++) {
      ordinals.put(relation.columns().get(i).name(), i);
    }
  }

  /// Returns those of some objects whose rows the reader may want. It filters the rows again.
  ///
  /// @param value returns what all rows of an object have in the column
  public <T> List<T> wanted(Collection<T> objects, String column, Function<T, Object> value) {
    return wantedByAny(objects, column, object -> List.of(value.apply(object)));
  }

  /// Like {@link #wanted}, for objects whose rows have one of several values.
  public <T> List<T> wantedByAny(
      Collection<T> objects, String column, Function<T, List<?>> values) {
    int ordinal = ordinalOf(column);
    if (conditions == null || !conditions.restrict(ordinal)) {
      return List.copyOf(objects);
    }
    SqlType type = relation.columns().get(ordinal).type();
    List<@Nullable Object[]> keys = new ArrayList<>();
    List<T> all = List.copyOf(objects);
    List<Integer> owners = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      for (Object value : values.apply(all.get(i))) {
        keys.add(new @Nullable Object[] {converted(value, type)});
        owners.add(i);
      }
    }
    boolean[] passes =
        conditions.test(ordinal, Batches.of(keys, List.of(relation.outputs().get(ordinal))));
    return IntStream.range(0, passes.length)
        .filter(i -> passes[i])
        .map(owners::get)
        .distinct()
        .mapToObj(all::get)
        .toList();
  }

  /// Like {@link #wanted}, for a view of `information_schema` whose rows name their own relation.
  public List<Relation> wantedRelations(CatalogSnapshot catalog) {
    return wanted(
        wanted(all(catalog, Relation.class), "table_name", Relation::name),
        "table_schema",
        each -> catalog.schemaName(each.schema()));
  }

  /// Like {@link #wanted}, for rows that have the OID of their own table in a column.
  public List<TableDescriptor> wantedTables(CatalogSnapshot catalog, String column) {
    return wanted(all(catalog, TableDescriptor.class), column, TableDescriptor::id);
  }

  private static <T> List<T> all(CatalogSnapshot catalog, Class<T> kind) {
    return catalog.all().stream().filter(kind::isInstance).map(kind::cast).toList();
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
    int ordinal = ordinalOf(column);
    row[ordinal] = converted(value, relation.columns().get(ordinal).type());
    return this;
  }

  private int ordinalOf(String column) {
    Integer ordinal = ordinals.get(column);
    if (ordinal == null) {
      throw new IllegalArgumentException("no column " + column + " in " + relation.name());
    }
    return ordinal;
  }

  private static @Nullable Object converted(@Nullable Object value, SqlType type) {
    return switch (value) {
      case Integer number when type.physicalType() == PhysicalType.LONG ->
          (Object) number.longValue();
      case SqlArray items when type.name().equals("_aclitem") ->
          SqlArray.of(Types.elementOf(type), items.elements());
      case null, default -> value;
    };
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
