package io.halcyon.sql.engine.transaction;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds, in the entries of one index, the values of the sequences that a transaction has drawn
/// from. A table *draws from* a sequence if one of its columns owns the sequence, has it in its
/// default, or refers to such a column through foreign keys. Owned by the session's thread.
final class DrawnColumns {
  private static final Set<SqlType> INTEGERS = Set.of(Types.INT2, Types.INT4, Types.INT8);

  /// @param ordinals the columns whose values the entries show
  /// @param hidden whether the table has further ones, which the entries lack or which hold the
  ///   values in another form
  private record Columns(List<Integer> ordinals, boolean hidden) {}

  private final EntryLayout entries;
  private final Map<DrawnValues, Columns> columns = new HashMap<>();

  private DrawnColumns(EntryLayout entries) {
    this.entries = entries;
  }

  /// Returns the storage id and the index number with which a stored key begins.
  static long prefixOf(byte[] key) {
    long prefix = 0;
    for (int i = 0; i < Math.min(key.length, StoredKey.SQL_PREFIX_BYTES); i++) {
      prefix = prefix << Byte.SIZE | (key[i] & 0xFF);
    }
    return prefix;
  }

  /// Returns null if the key is in no index that other transactions can write.
  static @Nullable DrawnColumns of(
      EngineTransaction transaction, byte[] key, List<DrawnValues> sequences) {
    TableDescriptor committed =
        key.length < StoredKey.SQL_PREFIX_BYTES
            ? null
            : transaction
                .schemaBound()
                .usedTableOf(Arrays.copyOfRange(key, 1, StoredKey.SQL_PREFIX_BYTES));
    if (committed == null || committed.indexNumbered(StoredKey.indexNumber(key)) == null) {
      return null;
    }
    IndexDescriptor index =
        transaction.snapshot().find(committed.id()) instanceof TableDescriptor table
            ? table.indexNumbered(StoredKey.indexNumber(key))
            : null;
    if (index == null) {
      return null;
    }
    DrawnColumns found =
        new DrawnColumns(
            transaction.layout(committed.id()).indexNumbered(index.number()).entries());
    sequences.forEach(drawn -> found.add(drawn, transaction.snapshot()));
    return found;
  }

  private void add(DrawnValues drawn, CatalogSnapshot catalog) {
    TableDescriptor table = entries.table();
    boolean hidden = false;
    List<Integer> shown = new ArrayList<>();
    for (ColumnDescriptor column : table.columns()) {
      int ordinal = table.ordinal(column.id());
      if (drawn.sequence().equals(SequenceDescriptor.TRANSACTION_IDS)) {
        // Ids are so large that hardly any other number lies between two recent ones.
        if (column.sqlType().equals(Types.INT8) && isShown(ordinal)) {
          shown.add(ordinal);
        } else {
          hidden |= takesTransactionIds(column);
        }
        continue;
      }
      ColumnDescriptor source = source(catalog, table, column, drawn.sequence(), new HashSet<>());
      if (source != null && storesUnchanged(source) && isShown(ordinal)) {
        shown.add(ordinal);
      } else {
        hidden |= source != null;
      }
    }
    if (hidden || !shown.isEmpty()) {
      columns.put(drawn, new Columns(shown, hidden));
    }
  }

  private static boolean takesTransactionIds(ColumnDescriptor column) {
    String text = column.defaultText();
    return column.sqlType().oid() == Types.XID8_OID
        || (text != null && (text.contains("txid_current") || text.contains("pg_current_xact_id")));
  }

  private boolean isShown(int ordinal) {
    return !entries.index().inverted()
        && entries.index().vector() == null
        && entries.holds(ordinal)
        && INTEGERS.contains(entries.table().columns().get(ordinal).sqlType());
  }

  /// A partition's column counts as that of its ancestors.
  private static boolean owns(
      CatalogSnapshot catalog, TableDescriptor table, int column, SequenceDescriptor sequence) {
    if (table.id() == sequence.ownerTable()) {
      return column == sequence.ownerColumn();
    }
    return table.parent() != 0
        && catalog.partitions().isWithin(table, sequence.ownerTable())
        && catalog
            .table(sequence.ownerTable())
            .columnById(sequence.ownerColumn())
            .name()
            .equals(table.columnById(column).name());
  }

  /// Returns the column that draws the values of a column from a sequence; null if there is none.
  ///
  /// @param visited the ids of the tables and columns that foreign keys have led to
  private static @Nullable ColumnDescriptor source(
      CatalogSnapshot catalog,
      TableDescriptor table,
      ColumnDescriptor column,
      SequenceDescriptor sequence,
      Set<List<Integer>> visited) {
    String text = column.defaultText();
    if (owns(catalog, table, column.id(), sequence)
        || (text != null && RegclassIds.regclassIds(text).contains(sequence.id()))) {
      return column;
    }
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      int at = key.columns().indexOf(column.id());
      if (at >= 0 && visited.add(List.of(key.table(), key.referenced().get(at)))) {
        TableDescriptor parent = catalog.table(key.table());
        ColumnDescriptor found =
            source(catalog, parent, parent.columnById(key.referenced().get(at)), sequence, visited);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  /// Returns whether a column's default computes nothing from the value that it draws.
  static boolean storesUnchanged(ColumnDescriptor column) {
    String text = column.defaultText();
    return text == null || (text.startsWith("nextval(") && text.indexOf(')') == text.length() - 1);
  }

  boolean drawsFrom(DrawnValues drawn) {
    return columns.containsKey(drawn);
  }

  /// Returns whether a row may contain the sequence's values where {@link #holdsNewerValue} does
  /// not find them, so that only its version tells its age.
  boolean needsVersions(DrawnValues drawn) {
    Columns found = columns.get(drawn);
    return drawn.isExplicit() || (found != null && found.hidden());
  }

  /// Returns whether an entry has a value that may have been drawn after the transaction's own.
  boolean holdsNewerValue(DrawnValues drawn, byte[] key, byte[] value) {
    Columns found = columns.get(drawn);
    for (int ordinal : found == null ? List.<Integer>of() : found.ordinals()) {
      if (read(ordinal, key, value) instanceof Number stored
          && drawn.isOvertakenBy(stored.longValue())) {
        return true;
      }
    }
    return false;
  }

  EntryLayout entries() {
    return entries;
  }

  @Nullable Object read(int ordinal, byte[] key, byte[] value) {
    int[] slots = new int[entries.table().columns().size()];
    Arrays.fill(slots, -1);
    slots[ordinal] = 0;
    SqlType type = entries.table().columns().get(ordinal).sqlType();
    VectorBuilder[] out = {new VectorBuilder(type.physicalType(), 1)};
    entries.read(key, value, slots, out, 0, (_, _) -> null);
    return out[0].build(1).get(0);
  }
}
