package io.halcyon.sql.plan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.access.TableMetadata;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor.Part;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.RowCodec;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.statistics.Sample;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.IntVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Descriptors and statistics of tables that store no rows. A column is described by a function of
/// the row number, from which its statistics are computed as `ANALYZE` would.
public final class CatalogFixture implements TableMetadata {
  private static final int SCHEMA = SchemaDescriptor.PUBLIC.id();

  private final Map<String, Descriptor> objects = new LinkedHashMap<>();
  private final Map<Long, TableStatistics> statistics = new HashMap<>();
  private final KnownStatistics known = statistics::get;
  private int nextId = CatalogSnapshot.FIRST_USER_ID;

  /// @param values returns the value in a row; null if the column has no statistics
  public record Column(String name, SqlType type, @Nullable IntUnaryOperator values) {}

  public static Column column(String name, IntUnaryOperator values) {
    return new Column(name, Types.INT4, values);
  }

  public static Column unanalyzed(String name, SqlType type) {
    return new Column(name, type, null);
  }

  /// Returns 50 cities, 2,000 users, 12,000 orders with an index on `user_id`, and the security
  /// barrier view `adults`.
  public static CatalogFixture shop() {
    return new CatalogFixture()
        .table("cities", 0, 49, column("region", i -> i % 5))
        .table("users", 0, 1_999, column("city", i -> i % 50), column("age", i -> i % 71))
        .table(
            "orders",
            1,
            12_000,
            column("user_id", i -> i % 2_000),
            column("shop", i -> i % 50),
            column("total", i -> i % 997))
        .index("orders", "user_id")
        .barrierView("adults", "users", "age >= 18");
  }

  /// Adds a table whose first column is the primary key `id`, with the values `first` to `last`.
  public CatalogFixture table(String name, int first, int last, Column... others) {
    List<Column> columns = new ArrayList<>(List.of(column("id", i -> i)));
    columns.addAll(List.of(others));
    List<ColumnDescriptor> described = new ArrayList<>();
    for (Column column : columns) {
      described.add(
          new ColumnDescriptor(
              described.size() + 1,
              column.name(),
              column.type(),
              -1,
              described.isEmpty(),
              null,
              ColumnDescriptor.Generated.NO,
              false,
              null,
              null));
    }
    TableDescriptor table = new TableDescriptor(nextId++, SCHEMA, name, described);
    put(withIndex(table, name + "_pkey", part(table, "id"), null));
    Map<Integer, ColumnStatistics> analyzed = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      IntUnaryOperator values = columns.get(i).values();
      if (values != null) {
        int[] rows = IntStream.rangeClosed(first, last).map(values).toArray();
        Sample sample = new Sample(Randomness.seeded(table.id()));
        sample.add(new Batch(rows.length, List.of(new IntVector(rows, rows.length, null))));
        analyzed.put(i + 1, sample.column(0, relation(name).columns().get(i)));
      }
    }
    statistics.put((long) table.id(), new TableStatistics(last - first + 1L, analyzed));
    return this;
  }

  /// Adds the ordered index `table_column_idx`.
  public CatalogFixture index(String table, String column) {
    return index(table, column, UnaryOperator.identity(), null);
  }

  /// Adds the index `table_column_idx`.
  ///
  /// @param kind turns the part of an ordered index into that of the wanted kind
  /// @param predicate the predicate of a partial index
  public CatalogFixture index(
      String table, String column, UnaryOperator<Part> kind, @Nullable String predicate) {
    TableDescriptor old = descriptor(table);
    return put(
        withIndex(old, table + "_" + column + "_idx", kind.apply(part(old, column)), predicate));
  }

  private static Part part(TableDescriptor table, String column) {
    return new Part(Objects.requireNonNull(table.column(column)).id(), null, 0, false, false);
  }

  /// A table's first index is its primary key.
  private TableDescriptor withIndex(
      TableDescriptor table, String name, Part part, @Nullable String predicate) {
    boolean primary = table.indexes().isEmpty();
    int number = IndexDescriptor.PRIMARY + table.indexes().size();
    List<IndexDescriptor> indexes = new ArrayList<>(table.indexes());
    indexes.add(
        new IndexDescriptor(
            nextId++,
            number,
            name,
            primary,
            primary,
            false,
            List.of(part),
            List.of(),
            predicate,
            0,
            part.terms() == null ? 1 : 0,
            IndexDescriptor.State.PUBLIC,
            null));
    return table.withIndexes(indexes, number + 1);
  }

  private CatalogFixture barrierView(String name, String over, String predicate) {
    TableDescriptor table = descriptor(over);
    return put(
        new ViewDescriptor(
            nextId++,
            SCHEMA,
            name,
            Lists.map(table.columns(), ColumnDescriptor::name),
            Lists.map(table.columns(), ColumnDescriptor::type),
            Lists.map(table.columns(), ColumnDescriptor::modifier),
            "SELECT * FROM %s WHERE %s".formatted(over, predicate),
            List.of(table.id()),
            Map.of(
                Relation.written(List.of(over)),
                new Relation.Found(table.id(), table.columns().size())),
            Map.of(ViewDescriptor.BARRIER, true),
            null,
            null,
            List.of(),
            Map.of(),
            Map.of()));
  }

  private CatalogFixture put(Descriptor object) {
    objects.put(object.name(), object);
    return this;
  }

  private TableDescriptor descriptor(String table) {
    return (TableDescriptor) Objects.requireNonNull(objects.get(table), table);
  }

  public RelationDescriptor relation(String table) {
    return descriptor(table).relation(SchemaDescriptor.PUBLIC_NAME);
  }

  public CatalogView view() {
    return new CatalogView(
        new CatalogSnapshot(1, objects.values()), List.of(SchemaDescriptor.PUBLIC_NAME), Map.of());
  }

  /// Returns a binder of expressions over a table's columns.
  public RowExpressions expressions(String table) {
    return RowExpressions.over(view(), SessionContext.FOR_TEXTS, relation(table));
  }

  @Override
  public TableProfile profile(RelationDescriptor relation) {
    return new TableProfile(descriptor(relation.name()), known.of(relation.id()), known);
  }

  @Override
  public IndexedTable indexes(RelationDescriptor relation) {
    TableDescriptor table = descriptor(relation.name());
    RowCodec codec = new RowCodec(table, new Object[table.columns().size()]);
    return IndexedTable.bind(table, codec, expressions(table.name()));
  }

  @Override
  public PartitionScheme partitions(TableDescriptor table) {
    return view().snapshot().partitions().scheme(table);
  }

  @Override
  public boolean readsFreely() {
    return true;
  }
}
