package io.halcyon.sql.statistics;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keys, foreign keys and statistics of a table. Columns are named by ordinal.
///
/// @param statistics null if the table was never analyzed
/// @param others has the statistics of the tables that foreign keys refer to

public record TableProfile(
    TableDescriptor table, @Nullable TableStatistics statistics, KnownStatistics others) {
  private static final double UNKNOWN_ROWS = 1_000;

  /// A value gets its own plan only if its row count exceeds twice the average by this much.
  private static final double SKEW_ROWS = 100;

  /// Returns the estimated row count, at least 1.
  public double rows() {
    return statistics == null ? UNKNOWN_ROWS : Math.max(1, statistics.rows());
  }

  public Selectivity selectivity() {
    return new Selectivity(rows(), this::column);
  }

  /// Returns the statistics of a column; null if there are none for its current type.
  public @Nullable ColumnStatistics column(int ordinal) {
    if (statistics == null || ordinal >= table.columns().size()) {
      return null;
    }
    ColumnDescriptor column = table.columns().get(ordinal);
    ColumnStatistics found = statistics.columns().get(column.id());
    SqlType type = column.sqlType();
    if (found != null && type.kind() == SqlType.Kind.ENUM && found.type().equals(Types.FLOAT8)) {
      // They are stored for the sort positions, which are also the enum's values.
      return new ColumnStatistics(
          type,
          found.nullFraction(),
          found.distinct(),
          found.mostCommon(),
          found.frequencies(),
          found.histogram());
    }
    return found != null && found.type().equals(type) ? found : null;
  }

  /// Returns whether the statistics have `jsonb` values.
  public boolean hasDocuments() {
    return statistics != null
        && statistics.columns().values().stream().anyMatch(TableProfile::isDocument);
  }

  /// Returns this profile without the statistics of `jsonb` columns.
  public TableProfile withoutDocuments() {
    TableStatistics all = Objects.requireNonNull(statistics);
    Map<Integer, ColumnStatistics> columns = new HashMap<>(all.columns());
    columns.values().removeIf(TableProfile::isDocument);
    return new TableProfile(table, new TableStatistics(all.rows(), columns), others);
  }

  private static boolean isDocument(ColumnStatistics column) {
    return column.type().equals(Types.JSONB);
  }

  public List<Integer> primaryKey() {
    return Lists.map(table.primary().parts(), part -> table.ordinal(part.column()));
  }

  /// Returns whether some columns include a unique key.
  public boolean isUnique(Set<Integer> ordinals) {
    return includesKey(ordinals, IndexDescriptor::unique);
  }

  /// Returns whether some columns include a unique key whose check cannot be deferred.
  public boolean isAlwaysUnique(Set<Integer> ordinals) {
    return includesKey(ordinals, IndexDescriptor::alwaysUnique);
  }

  private boolean includesKey(Set<Integer> ordinals, Predicate<IndexDescriptor> unique) {
    return Lists.any(
        table.indexes(),
        index ->
            unique.test(index)
                && index.isPublic()
                && index.predicate() == null
                && !Lists.any(
                    index.parts(),
                    part ->
                        part.expression() != null
                            || !ordinals.contains(table.ordinal(part.column()))));
  }

  /// Returns the estimated number of distinct value combinations of the columns.
  public double distinct(Set<Integer> ordinals) {
    if (isUnique(ordinals)) {
      return rows();
    }
    double combinations = 1;
    boolean analyzed = true;
    for (int ordinal : ordinals) {
      ColumnStatistics column = column(ordinal);
      analyzed &= column != null;
      combinations *=
          column == null || column.distinct() < 1
              ? Selectivity.UNKNOWN_DISTINCT
              : column.distinct();
    }
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      TableStatistics parent = others.of(key.table());
      if (parent != null && ordinals.equals(Set.copyOf(Lists.map(key.columns(), table::ordinal)))) {
        combinations =
            analyzed ? Math.min(combinations, (double) parent.rows()) : (double) parent.rows();
      }
    }
    return Math.clamp(combinations, 1, rows());
  }

  /// Returns whether the best plan for `column = value` may depend on the value.
  public boolean isValueSensitive(int ordinal) {
    ColumnStatistics column = column(ordinal);
    boolean skewed =
        column != null
            && !column.frequencies().isEmpty()
            && (column.frequencies().getFirst() * rows()
                    > SKEW_ROWS + 2 * column.equalToAny() * rows()
                || column.distinct() <= column.frequencies().size());
    return skewed
        || Lists.any(table.indexes(), index -> index.predicate() != null || index.inverted());
  }

  /// Returns the ordinals of the columns that identify a row for locking. If the parent has no
  /// primary key, each partition may have a different one.
  public List<Integer> rowIdentity() {
    if (!table.partitioned()) {
      return primaryKey();
    }
    return table.hasPrimaryKey() && table.primary().isPublic()
        ? Stream.concat(primaryKey().stream(), Stream.of(table.ordinal(PartitionKey.TABLE_OID)))
            .toList()
        : IntStream.range(0, table.columns().size()).boxed().toList();
  }
}
