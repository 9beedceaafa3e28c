package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.CatalogLevel;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How statistics are stored: beside the catalog, on its shard, but under keys of their own, which
/// no other transaction reads. So writing them makes neither changes of rows nor of the schema
/// lose.
///
/// Keys: `table 1 | index 7 | table (4) | column (4)`, with JSON; column 0, which there is not,
/// stands for the table. Values are texts. `table 1 | index 21` has the version (8) of their {@link
/// ChangeLog}. Stateless.
public final class StatisticsStore {
  static final ChangeLog LOG = new ChangeLog(CatalogIndex.STATISTICS_LOG);

  private static final int OF_TABLE = 0;

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
          .build();

  private StatisticsStore() {}

  /// What is stored under one key.
  ///
  /// @param rows of the table
  /// @param type OID of the column's type; 0 for the table
  record Stored(
      int table,
      int column,
      long rows,
      int type,
      double nullFraction,
      double distinct,
      List<String> mostCommon,
      List<Double> frequencies,
      List<String> histogram) {}

  /// Returns the statistics of all tables, also of such as are no more.
  public static Map<Long, TableStatistics> load(StorageTransaction transaction) {
    return load(transaction, CatalogIndex.STATISTICS.key().toBytes());
  }

  /// Returns the statistics of one table; null if it has none.
  static @Nullable TableStatistics load(StorageTransaction transaction, long table) {
    return load(
            transaction,
            CatalogIndex.STATISTICS
                .key()
                .appendInt4((int) table, KeyOrder.ASC_NULLS_LAST)
                .toBytes())
        .get(table);
  }

  /// Returns how many changes have been logged; 0 while the cluster version allows no log.
  static long version(StorageTransaction transaction) {
    return version(transaction.peek(List.of(versionKey())).getFirst());
  }

  private static long version(byte @Nullable [] value) {
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  /// Refuses statistics from older snapshots from now on: they may show rows that are being erased.
  public static void refuseSamplesBefore(StorageTransaction transaction, long timestamp) {
    long floor = Math.max(timestamp, version(transaction.getValidated(floorKey())));
    transaction.put(floorKey(), ByteBuffer.allocate(Long.BYTES).putLong(floor).array());
  }

  /// @throws SqlError 40001 if statistics from that snapshot must not be written
  public static void requireRecent(StorageTransaction transaction, long sampledAt) {
    if (sampledAt < version(transaction.getValidated(floorKey()))) {
      throw new SqlError(SqlState.SERIALIZATION_FAILURE, "an erasure began during ANALYZE")
          .withHint("Run it again.");
    }
  }

  /// `table 1 | index 21 | 1` has the timestamp (8) of the last erasure.
  private static byte[] floorKey() {
    return CatalogIndex.STATISTICS_VERSION
        .key()
        .appendInt4(1, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  private static byte[] versionKey() {
    return CatalogIndex.STATISTICS_VERSION.key().distributedBy(0, 0).toBytes();
  }

  /// Logs that a transaction is about to write or remove the statistics of some tables.
  ///
  /// @param level the cluster version
  public static void logChange(StorageTransaction transaction, int level, Collection<Long> tables) {
    long last =
        version(
            transaction
                .lock(List.of(versionKey()), LockStrength.UPDATE, LockWait.WAIT)
                .values()
                .getFirst());
    // Another router may have learned of the cluster version before this one.
    if (last > 0 || level >= CatalogLevel.INCREMENTAL) {
      LOG.append(transaction, last + 1, tables);
      transaction.put(versionKey(), ByteBuffer.allocate(Long.BYTES).putLong(last + 1).array());
    }
  }

  private static Map<Long, TableStatistics> load(StorageTransaction transaction, byte[] prefix) {
    Map<Long, Long> rows = new HashMap<>();
    Map<Long, Map<Integer, ColumnStatistics>> columns = new HashMap<>();
    PrefixScan.forEach(
        transaction,
        prefix,
        (_, value) -> {
          Stored stored = parse(value);
          if (stored.column() == OF_TABLE) {
            rows.put((long) stored.table(), stored.rows());
          } else {
            columns
                .computeIfAbsent((long) stored.table(), _ -> new HashMap<>())
                .put(stored.column(), column(stored));
          }
        });
    Map<Long, TableStatistics> all = new HashMap<>();
    rows.forEach((table, count) ->
        all.put(table, new TableStatistics(count, columns.getOrDefault(table, Map.of()))));
    return all;
  }

  /// Writes the statistics of a table; those of columns that are not among them stay.
  public static void write(StorageTransaction transaction, int table, TableStatistics statistics) {
    transaction.put(
        key(table, OF_TABLE),
        format(
            new Stored(
                table, OF_TABLE, statistics.rows(), 0, 0, 0, List.of(), List.of(), List.of())));
    statistics
        .columns()
        .forEach((id, column) ->
            transaction.put(
                key(table, id),
                format(
                    new Stored(
                        table,
                        id,
                        statistics.rows(),
                        storedType(column.type()).oid(),
                        column.nullFraction(),
                        column.distinct(),
                        texts(column.type(), column.mostCommon()),
                        column.frequencies(),
                        texts(column.type(), column.histogram())))));
  }

  /// Removes the statistics of a table.
  public static void remove(
      StorageTransaction transaction, long table, TableStatistics statistics) {
    transaction.delete(key((int) table, OF_TABLE));
    statistics.columns().keySet().forEach(id -> transaction.delete(key((int) table, id)));
  }

  /// Statistics know no types but those that are built in: of an enum the places are kept.
  private static SqlType storedType(SqlType type) {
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

  private static ColumnStatistics column(Stored stored) {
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

  private static byte[] format(Stored stored) {
    try {
      return JSON.writeValueAsBytes(stored);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("statistics that are no JSON", e);
    }
  }

  private static Stored parse(byte[] json) {
    try {
      @Nullable Stored stored = JSON.readValue(json, Stored.class);
      return Objects.requireNonNull(stored);
    } catch (IOException e) {
      throw new SqlError(SqlState.DATA_CORRUPTED, "statistics are damaged: " + e.getMessage());
    }
  }
}
