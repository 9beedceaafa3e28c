package io.halcyon.sql.table.write;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.value.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The stored form of the changes that a transaction makes to published tables
/// (docs/internals/logical-decoding.md#change-records). Stateless.
///
/// Key: `table 1 | index 35 | database (4) | transaction (8) | number (4) | shard key`, in the
/// placement group of its rows. Value: `kind (1) | bytes`. The bytes of a record's parts together
/// are a list of changes:
///
/// | Change | Layout |
/// |---|---|
/// | {@link Rows} | `R`, table, lists of the old and the new rows, each as key and value |
/// | {@link Truncate} | `T`, list of tables, options |
/// | {@link Message} | `M`, 1 if it is transactional, prefix, content |
/// | {@link Load} | `L`, table |
/// | {@link CatalogStep} | `C`, list of descriptors, list of removed ids |
///
/// Numbers are varints. Lists and byte strings begin with their length.
public final class ChangeRecords {
  /// What a value holds.
  public enum Kind {
    LAST_PART('L'),
    EARLIER_PART('E'),
    /// The transaction changes the catalog. The bytes list the tables that it has written while
    /// they were not published.
    CATALOG_COMMIT('C');

    private final byte code;

    Kind(char code) {
      this.code = (byte) code;
    }
  }

  /// One step of a transaction.
  public sealed interface Change {}

  /// A row's primary key and its value, with nothing out of line.
  public static final class Row {
    private final byte[] key;
    private final byte[] value;

    Row(byte[] key, byte[] value) {
      this.key = key;
      this.value = value;
    }

    public byte[] key() {
      return key;
    }

    public byte[] value() {
      return value;
    }
  }

  /// Rows that were written together.
  ///
  /// @param before empty for inserts; may have NULLs in the columns that decoding does not need
  /// @param after empty for deletes
  public record Rows(int table, List<Row> before, List<Row> after) implements Change {}

  /// @param options as in the `Truncate` message of `pgoutput`
  public record Truncate(List<Integer> tables, int options) implements Change {}

  /// The table's storage was filled by a bulk load, which is complete below the commit timestamp.
  public record Load(int table) implements Change {}

  /// A message of `pg_logical_emit_message`. One that is not transactional is the only change of a
  /// transaction of its own.
  public record Message(boolean transactional, String prefix, Bytes content) implements Change {}

  /// The transaction's catalog edits since its previous step.
  public record CatalogStep(List<Descriptor> written, List<Integer> removed) implements Change {}

  private static final int PREFIX_BYTES = prefix(0, 0).length;

  private ChangeRecords() {}

  /// Returns the prefix of a database's records in a placement group.
  public static byte[] prefix(int group, int database) {
    return CatalogIndex.CHANGE_RECORDS
        .keyIn(group)
        .appendInt4(database, KeyOrder.ASC_NULLS_LAST)
        .toBytes();
  }

  /// Returns whether a key is that of a record of a database.
  public static boolean isKey(byte[] key, int database) {
    return key.length > PREFIX_BYTES
        && StoredKey.indexNumber(key) == CatalogIndex.CHANGE_RECORDS.number()
        && Arrays.equals(
            key, 0, PREFIX_BYTES, prefix(StoredKey.group(key), database), 0, PREFIX_BYTES);
  }

  static byte[] key(byte[] prefix, long transaction, int number, byte[] shardKey) {
    int offset = PREFIX_BYTES + Long.BYTES + Integer.BYTES;
    return ByteBuffer.allocate(offset + shardKey.length + StoredKey.SQL_TRAILER_BYTES)
        .put(prefix)
        .putLong(transaction)
        .putInt(number)
        .put(shardKey)
        .putShort((short) (offset - StoredKey.SQL_PREFIX_BYTES))
        .putShort((short) shardKey.length)
        .array();
  }

  /// Returns `transaction | number`, which orders the records of all placement groups.
  public static byte[] position(byte[] key) {
    return Arrays.copyOfRange(key, PREFIX_BYTES, PREFIX_BYTES + Long.BYTES + Integer.BYTES);
  }

  public static long transaction(byte[] position) {
    return ByteBuffer.wrap(position).getLong();
  }

  static byte[] value(Kind kind, byte[] bytes, int from, int to) {
    return ByteBuffer.allocate(1 + to - from).put(kind.code).put(bytes, from, to - from).array();
  }

  public static Kind kind(byte[] value) {
    return Arrays.stream(Kind.values())
        .filter(kind -> kind.code == value[0])
        .findAny()
        .orElseThrow(() -> ValueCodec.corrupted("a change record has an unknown kind"));
  }

  /// Returns the tables in a value of kind {@link Kind#CATALOG_COMMIT}.
  public static List<Integer> unpublishedTables(byte[] value) {
    return ids(new ByteSource(value, 1, value.length));
  }

  static void write(Change change, ByteSink out) {
    switch (change) {
      case Rows(int table, List<Row> before, List<Row> after) -> {
        out.octet('R');
        out.unsigned(table);
        for (List<Row> rows : List.of(before, after)) {
          out.unsigned(rows.size());
          for (Row row : rows) {
            writeCounted(row.key(), out);
            writeCounted(row.value(), out);
          }
        }
      }
      case Truncate(List<Integer> tables, int options) -> {
        out.octet('T');
        writeIds(tables, out);
        out.unsigned(options);
      }
      case Message(boolean transactional, String prefix, Bytes content) -> {
        out.octet('M');
        out.octet(transactional ? 1 : 0);
        writeCounted(prefix.getBytes(StandardCharsets.UTF_8), out);
        writeCounted(content.array(), out);
      }
      case Load(int table) -> {
        out.octet('L');
        out.unsigned(table);
      }
      case CatalogStep(List<Descriptor> written, List<Integer> removed) -> {
        out.octet('C');
        out.unsigned(written.size());
        written.forEach(each -> writeCounted(DescriptorCodec.format(each), out));
        writeIds(removed, out);
      }
    }
  }

  /// Passes the changes in the joined parts of a record to a consumer.
  ///
  /// @throws io.halcyon.sql.error.SqlError XX001 if they are damaged
  public static void read(byte[] bytes, Consumer<Change> consumer) {
    ByteSource in = new ByteSource(bytes);
    while (in.remaining() > 0) {
      consumer.accept(
          switch (in.octet()) {
            case 'R' -> new Rows((int) in.unsigned(), rows(in), rows(in));
            case 'T' -> new Truncate(ids(in), (int) in.unsigned());
            case 'M' ->
                new Message(
                    in.octet() == 1,
                    new String(counted(in), StandardCharsets.UTF_8),
                    new Bytes(counted(in)));
            case 'L' -> new Load((int) in.unsigned());
            case 'C' ->
                new CatalogStep(list(in, () -> DescriptorCodec.parse(counted(in))), ids(in));
            default -> throw ValueCodec.corrupted("a change record has an unknown kind of change");
          });
    }
  }

  static void writeIds(Collection<Integer> ids, ByteSink out) {
    out.unsigned(ids.size());
    ids.forEach(out::unsigned);
  }

  private static void writeCounted(byte[] bytes, ByteSink out) {
    out.unsigned(bytes.length);
    out.bytes(bytes);
  }

  private static List<Row> rows(ByteSource in) {
    return list(in, () -> new Row(counted(in), counted(in)));
  }

  private static List<Integer> ids(ByteSource in) {
    return list(in, () -> (int) in.unsigned());
  }

  private static byte[] counted(ByteSource in) {
    return in.slice((int) in.unsigned()).rest();
  }

  private static <T> List<T> list(ByteSource in, Supplier<T> element) {
    List<T> all = new ArrayList<>();
    for (long left = in.unsigned(); left > 0; left--) {
      all.add(element.get());
    }
    return all;
  }
}
