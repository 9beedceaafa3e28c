package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores optimizer statistics next to the catalog, on its shard. They have their own keys, which
/// no other transaction reads, so writing them conflicts with neither DML nor DDL.
///
/// Keys: `table 1 | index 7 | table (4) | column (4)`, with JSON. Column 0, which no table has,
/// stands for the table itself. Values are stored as text. `table 1 | index 21` holds the version
/// (8) of the statistics' {@link ChangeLog}. Stateless.
///
/// The values of a pinned table are omitted from those keys. Its complete column statistics are
/// stored again under `table's storage | auxiliary index | column (4)`.
public final class StatisticsStore {
  static final ChangeLog LOG = new ChangeLog(CatalogIndex.STATISTICS_LOG);

  private static final int OF_TABLE = 0;

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
          .build();

  private StatisticsStore() {}

  /// The JSON value of one key.
  ///
  /// @param rows the table's row count
  /// @param type the OID of the column's type; 0 for the table
  /// @param valuesAt the storage id of a pinned table; 0 for columns and other tables
  record StatisticsRow(
      int table,
      int column,
      long rows,
      int type,
      double nullFraction,
      double distinct,
      List<String> mostCommon,
      List<Double> frequencies,
      List<String> histogram,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int valuesAt) {}

  /// The part of a table's statistics that is on the catalog's shard.
  ///
  /// @param valuesAt see {@link #loadPinned}; 0 if the statistics are complete
  /// @param withColumns false if only the row count was kept
  record Loaded(TableStatistics statistics, int valuesAt, boolean withColumns) {}

  /// Returns the statistics of all tables, including dropped tables.
  ///
  /// @param bytesMax once it has read this much, further tables get only their row counts
  static Map<Long, Loaded> loadAll(StorageReads transaction, long bytesMax) {
    // The stored bytes so far, and the last table whose columns are kept.
    long[] read = {0, 0};
    Map<Long, Loaded> all =
        parseAll(each ->
            PrefixScan.forEach(
                transaction,
                CatalogIndex.STATISTICS.key().toBytes(),
                (key, value) -> {
                  KeyDecoder parts = new KeyDecoder(key);
                  var _ = parts.tablePrefix(CatalogIndex.STATISTICS.number());
                  int table = nextInt(parts);
                  read[1] = read[0] < bytesMax ? table : read[1];
                  read[0] += value.length;
                  if (table == read[1] || nextInt(parts) == OF_TABLE) {
                    each.accept(value);
                  }
                }));
    all.replaceAll(
        (table, loaded) -> new Loaded(loaded.statistics(), loaded.valuesAt(), table <= read[1]));
    return all;
  }

  private static int nextInt(KeyDecoder key) {
    return (Integer) Objects.requireNonNull(key.next(Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
  }

  private static byte[] prefix(long table) {
    return CatalogIndex.STATISTICS.key().appendInt4((int) table, KeyOrder.ASC_NULLS_LAST).toBytes();
  }

  /// Returns the statistics of one table; null if it has none.
  static @Nullable Loaded load(StorageReads transaction, long table) {
    return parseAll(each ->
            PrefixScan.forEach(transaction, prefix(table), (_, value) -> each.accept(value)))
        .get(table);
  }

  /// Returns the complete statistics of those tables that have any, by id. It skips the remaining
  /// tables once it has read `bytesMax`.
  public static Map<Integer, TableStatistics> load(
      StorageReads transaction, List<TableDescriptor> tables, long bytesMax) {
    Map<Integer, TableStatistics> all = new HashMap<>();
    List<byte[]> keys = new ArrayList<>();
    long bytes = 0;
    for (Iterator<TableDescriptor> left = tables.iterator(); left.hasNext() && bytes < bytesMax; ) {
      keys.clear();
      while (left.hasNext() && keys.size() < PrefixScan.PAGE) {
        TableDescriptor table = left.next();
        keys.add(key(table.id(), OF_TABLE));
        table.columns().forEach(column -> keys.add(key(table.id(), column.id())));
      }
      List<byte[]> values = transaction.peek(keys).stream().flatMap(Stream::ofNullable).toList();
      for (Map.Entry<Long, Loaded> each : parseAll(values::forEach).entrySet()) {
        Loaded loaded = each.getValue();
        TableStatistics complete =
            loaded.valuesAt() == 0 ? loaded.statistics() : loadPinned(transaction, loaded);
        bytes += complete.columns().values().stream().mapToLong(StatisticsStore::sizeOf).sum();
        if (bytes < bytesMax) {
          all.put(each.getKey().intValue(), complete);
        }
      }
    }
    return all;
  }

  private static long sizeOf(ColumnStatistics column) {
    return format(stored(0, 0, 0, column)).length;
  }

  /// Returns how many changes have been logged.
  static long version(StorageReads transaction) {
    return version(transaction.peek(List.of(versionKey())).getFirst());
  }

  private static long version(byte @Nullable [] value) {
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  /// @throws SqlError 40001 if statistics from that snapshot must not be written
  public static void requireRecent(StorageReads transaction, long sampledAt) {
    if (!ErasureFloor.STATISTICS.allows(transaction, sampledAt)) {
      throw new SqlError(SqlState.SERIALIZATION_FAILURE, "an erasure began during ANALYZE")
          .withHint("Run it again.");
    }
  }

  private static byte[] versionKey() {
    return CatalogIndex.STATISTICS_VERSION.key().distributedBy(0, 0).toBytes();
  }

  /// Logs that a transaction is about to write or remove the statistics of some tables.
  public static void logChange(LockingAccess transaction, Collection<Long> tables) {
    long last =
        version(
            transaction
                .lock(List.of(versionKey()), LockStrength.UPDATE, LockWait.WAIT)
                .values()
                .getFirst());
    LOG.append(transaction, last + 1, tables);
    transaction.put(versionKey(), ByteBuffer.allocate(Long.BYTES).putLong(last + 1).array());
  }

  /// @param values passes each stored value to a consumer
  private static Map<Long, Loaded> parseAll(Consumer<Consumer<byte[]>> values) {
    Map<Long, StatisticsRow> tables = new HashMap<>();
    Map<Long, Map<Integer, ColumnStatistics>> columns = new HashMap<>();
    values.accept(value -> {
      StatisticsRow stored = parse(value);
      if (stored.column() == OF_TABLE) {
        tables.put((long) stored.table(), stored);
      } else {
        columns
            .computeIfAbsent((long) stored.table(), _ -> new HashMap<>())
            .put(stored.column(), column(stored));
      }
    });
    Map<Long, Loaded> all = new HashMap<>();
    tables.forEach((id, table) ->
        all.put(
            id,
            new Loaded(
                new TableStatistics(table.rows(), columns.getOrDefault(id, Map.of())),
                table.valuesAt(),
                true)));
    return all;
  }

  /// Returns the statistics of a pinned table with their values.
  static TableStatistics loadPinned(StorageReads transaction, Loaded table) {
    Map<Integer, ColumnStatistics> columns = new HashMap<>(table.statistics().columns());
    for (byte[] value :
        transaction.peek(
            columns.keySet().stream().map(id -> pinnedKey(table.valuesAt(), id)).toList())) {
      if (value != null) {
        StatisticsRow stored = parse(value);
        columns.put(stored.column(), column(stored));
      }
    }
    return new TableStatistics(table.statistics().rows(), columns);
  }

  /// Writes the statistics of a table. Columns that `statistics` omits keep their old statistics.
  public static void write(
      StorageWrites transaction, TableDescriptor table, TableStatistics statistics) {
    int valuesAt = table.group() == 0 ? 0 : table.storage();
    long rows = statistics.rows();
    transaction.put(
        key(table.id(), OF_TABLE),
        format(
            new StatisticsRow(
                table.id(), OF_TABLE, rows, 0, 0, 0, List.of(), List.of(), List.of(), valuesAt)));
    (valuesAt == 0 ? statistics : statistics.withoutValues())
        .columns()
        .forEach((id, column) ->
            transaction.put(key(table.id(), id), format(stored(table.id(), id, rows, column))));
    if (valuesAt != 0) {
      statistics
          .columns()
          .forEach((id, column) ->
              transaction.put(
                  pinnedKey(valuesAt, id), format(stored(table.id(), id, rows, column))));
    }
  }

  private static StatisticsRow stored(int table, int id, long rows, ColumnStatistics column) {
    return new StatisticsRow(
        table,
        id,
        rows,
        storedType(column.type()).oid(),
        column.nullFraction(),
        column.distinct(),
        texts(column.type(), column.mostCommon()),
        column.frequencies(),
        texts(column.type(), column.histogram()),
        0);
  }

  /// Removes the statistics of the tables that a transaction moves to another placement group, and
  /// of their ancestors. Returns the ids of all these tables.
  public static Set<Integer> removeOfMoved(
      LockingAccess transaction, CatalogSnapshot before, CatalogSnapshot after) {
    Map<Integer, TableDescriptor> stale = new HashMap<>();
    for (int id :
        before.tablespaces().all().isEmpty() && after.tablespaces().all().isEmpty()
            ? List.<Integer>of()
            : before.changedIds(after)) {
      if (before.find(id) instanceof TableDescriptor was
          && after.find(id) instanceof TableDescriptor is
          && was.group() != is.group()) {
        before.partitions().withAncestors(was).forEach(each -> stale.put(each.id(), each));
      }
    }
    if (!stale.isEmpty()) {
      logChange(transaction, stale.keySet().stream().map(Integer::longValue).toList());
      stale
          .values()
          .forEach(
              table -> delete(transaction, table, IntStream.range(OF_TABLE, table.nextColumn())));
    }
    return stale.keySet();
  }

  public static void removeOfDroppedColumns(StorageWrites transaction, TableDescriptor table) {
    Set<Integer> kept = Set.copyOf(Lists.map(table.columns(), ColumnDescriptor::id));
    delete(
        transaction,
        table,
        IntStream.range(1, table.nextColumn()).filter(id -> !kept.contains(id)));
  }

  private static void delete(StorageWrites transaction, TableDescriptor table, IntStream columns) {
    columns.forEach(column -> {
      transaction.delete(key(table.id(), column));
      if (table.group() != 0) {
        transaction.delete(pinnedKey(table.storage(), column));
      }
    });
  }

  /// Removes the statistics of a dropped table. The values of a pinned table are deleted with its
  /// rows.
  public static void remove(ReadsAndWrites transaction, long table) {
    List<byte[]> keys = new ArrayList<>();
    PrefixScan.forEach(transaction, prefix(table), (key, _) -> keys.add(key));
    keys.forEach(transaction::delete);
  }

  /// Statistics support only built-in types, so an enum is stored as its labels' sort positions.
  /// The statistics of other user-defined types have no values.
  private static SqlType storedType(SqlType type) {
    if (type.isContainer()) {
      return Types.RECORD;
    }
    if (type.details() instanceof TypeDetails.Elements) {
      return Objects.requireNonNull(Types.arrayOf(Types.FLOAT8));
    }
    return type.kind() == SqlType.Kind.ENUM ? Types.FLOAT8 : type;
  }

  private static String text(SqlType type, Object value) {
    Object stored =
        value instanceof SqlArray array && type.details() instanceof TypeDetails.Elements
            ? new SqlArray(Types.FLOAT8, array.lengths(), array.lowerBounds(), array.elements())
            : value;
    return TextFormats.write(storedType(type), stored, SessionContext.FOR_TEXTS);
  }

  private static ColumnStatistics column(StatisticsRow stored) {
    SqlType type = Types.byOid(stored.type());
    return new ColumnStatistics(
        type,
        stored.nullFraction(),
        stored.distinct(),
        values(type, stored.mostCommon()),
        stored.frequencies(),
        values(type, stored.histogram()));
  }

  private static List<String> texts(SqlType type, List<Object> values) {
    return values.stream().map(value -> text(type, value)).toList();
  }

  private static List<Object> values(SqlType type, List<String> texts) {
    return texts.stream()
        .map(text -> TextFormats.read(type, -1, text, SessionContext.FOR_TEXTS))
        .toList();
  }

  private static byte[] key(int table, int column) {
    return CatalogIndex.STATISTICS
        .key()
        .appendInt4(table, KeyOrder.ASC_NULLS_LAST)
        .appendInt4(column, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  private static byte[] pinnedKey(int storage, int column) {
    return StorageIdAllocator.auxiliaryKey(storage)
        .appendInt4(column, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  private static byte[] format(StatisticsRow stored) {
    try {
      return JSON.writeValueAsBytes(stored);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("statistics that are no JSON", e);
    }
  }

  private static StatisticsRow parse(byte[] json) {
    try {
      @Nullable StatisticsRow stored = JSON.readValue(json, StatisticsRow.class);
      return Objects.requireNonNull(stored);
    } catch (IOException e) {
      throw new SqlError(SqlState.DATA_CORRUPTED, "statistics are damaged: " + e.getMessage());
    }
  }
}
