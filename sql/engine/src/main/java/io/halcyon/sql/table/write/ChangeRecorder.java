package io.halcyon.sql.table.write;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.IdSet;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.write.ChangeRecords.Change;
import io.halcyon.sql.table.write.ChangeRecords.Kind;
import io.halcyon.sql.table.write.ChangeRecords.Row;
import io.halcyon.sql.value.Batch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes the {@link ChangeRecords} of one transaction: its changes of published tables in their
/// order, and the catalog edits between them. It writes nothing for other tables, and nothing if
/// the transaction's only change is evident from the row itself. Owned by the session's thread.
public final class ChangeRecorder {
  /// Changes are collected up to this size, so most transactions have one record.
  private static final int BUFFER_BYTES = 64 << 10;

  private static final int PART_BYTES = StoredKey.VALUE_BYTES_MAX / 2;

  /// A longer shard key might not fit into a record's key.
  private static final int SHARD_KEY_BYTES_MAX = 1 << 10;

  private static final byte[] CATALOG_SHARD = {};
  private static final int CASCADE = 1;
  private static final int RESTART_IDENTITY = 2;

  /// The catalog that the records so far describe.
  ///
  /// @param edited the ids of the objects in their steps
  private record Described(CatalogSnapshot catalog, IdSet edited) {}

  private final StorageTransaction transaction;
  private final CatalogEdit edit;
  private final Savepoints<Described> savepoints = new Savepoints<>();

  /// The tables that were changed while they were not published.
  private final Set<Integer> unpublished = new HashSet<>();

  /// Those of them that another transaction has published since. They get no records, so all of
  /// their changes are decoded from their rows.
  private final Set<Integer> publishedMeanwhile = new HashSet<>();

  private Described described;
  private long id;
  private int records;

  // The changes of the next record, and where it will be stored.
  private @Nullable ByteSink buffer;
  private int group;
  private byte[] shardKey = CATALOG_SHARD;

  /// Whether the buffer has one change of one row, which keeps its key.
  private boolean evident;

  public ChangeRecorder(StorageTransaction transaction, CatalogEdit edit) {
    this.transaction = transaction;
    this.edit = edit;
    this.described = new Described(edit.base(), IdSet.EMPTY);
  }

  /// Returns whether the changes of a table, or of one of its partitions, are recorded.
  public boolean records(TableDescriptor table) {
    return edit.snapshot().publications().includes(table)
        && !publishedMeanwhile.contains(table.id());
  }

  /// Like {@link #records}, for a table that has been changed.
  private boolean recordsChangeOf(TableDescriptor table) {
    boolean recorded = records(table);
    if (!recorded && !table.temporary()) {
      unpublished.add(table.id());
    }
    return recorded;
  }

  /// Records rows that have just been written.
  ///
  /// @param before null for inserts
  /// @param after null for deletes
  public void onRows(TableLayout layout, @Nullable Batch before, @Nullable Batch after) {
    TableDescriptor table = layout.table();
    if (!recordsChangeOf(table) || (isEmpty(before) && isEmpty(after))) {
      return;
    }
    List<Row> old =
        before == null ? List.of() : rows(layout, before, unusedOldColumns(table, after != null));
    List<Row> now = after == null ? List.of() : rows(layout, after, new BitSet());
    byte[] key = (now.isEmpty() ? old : now).getFirst().key();
    describeCatalog();
    boolean first = records == 0 && buffer == null;
    add(new ChangeRecords.Rows(table.id(), old, now), table.group(), StoredKey.routingPart(key));
    evident =
        first
            && Math.max(old.size(), now.size()) == 1
            && (old.isEmpty() || Arrays.equals(key, old.getFirst().key()));
  }

  private static boolean isEmpty(@Nullable Batch rows) {
    return rows == null || rows.size() == 0;
  }

  private static List<Row> rows(TableLayout layout, Batch batch, BitSet omitted) {
    Batch own = TableWriter.narrowed(layout.table(), batch);
    List<byte[]> keys = layout.primaryKeys(own);
    List<Row> rows = new ArrayList<>(own.size());
    for (int row = 0; row < own.size(); row++) {
      @Nullable Object[] values = own.row(row);
      omitted.stream().forEach(ordinal -> values[ordinal] = null);
      rows.add(new Row(keys.get(row), layout.rows().value(values, null)));
    }
    return rows;
  }

  /// Messages and row filters need only the replica identity of an old row. Ordering the updates of
  /// a statement needs the values of unique indexes too.
  private BitSet unusedOldColumns(TableDescriptor table, boolean updates) {
    BitSet unused = new BitSet();
    if (updates
        && Lists.any(
            table.indexes(), index -> !index.primary() && (index.unique() || index.excludes()))) {
      return unused;
    }
    Set<String> identity = new HashSet<>();
    for (TableDescriptor each : edit.snapshot().partitions().withAncestors(table)) {
      each.identityColumns().forEach(column -> identity.add(column.name()));
    }
    for (ColumnDescriptor column : table.columns()) {
      if (!identity.contains(column.name()) && !table.primary().columns().contains(column.id())) {
        unused.set(table.ordinal(column.id()));
      }
    }
    return unused;
  }

  /// Records a `TRUNCATE` with all the tables that it reaches.
  public void onTruncate(List<TableDescriptor> tables, boolean cascade, boolean restartIdentity) {
    List<TableDescriptor> recorded = Lists.filter(tables, this::recordsChangeOf);
    if (!recorded.isEmpty()) {
      int options = (cascade ? CASCADE : 0) | (restartIdentity ? RESTART_IDENTITY : 0);
      describeCatalog();
      add(
          new ChangeRecords.Truncate(Lists.map(recorded, Descriptor::id), options),
          0,
          CATALOG_SHARD);
    }
  }

  /// Records that a bulk load has filled a table's new storage, and that the snapshot includes it.
  public void onLoad(TableDescriptor table) {
    if (recordsChangeOf(table)) {
      // The rows are read from that storage even if later DDL replaces it.
      StorageIdAllocator.requireKept(transaction, table.storage());
      transaction.commitAfterPresent();
      describeCatalog();
      add(new ChangeRecords.Load(table.id()), 0, CATALOG_SHARD);
    }
  }

  /// Records a message. It conflicts with nothing, so nothing else would order it after the commits
  /// that its session has seen.
  public void onMessage(ChangeRecords.Message message) {
    transaction.commitAfterPresent();
    add(message, 0, CATALOG_SHARD);
  }

  /// Adds the transaction's catalog edits since its last change.
  private void describeCatalog() {
    CatalogSnapshot now = edit.snapshot();
    if (now == described.catalog() || (!edit.hasChanges() && described.edited().isEmpty())) {
      return;
    }
    List<DescriptorDiff> own =
        Lists.filter(
            DescriptorDiff.between(described.catalog().whole(), now.whole()), this::isDescribed);
    described =
        new Described(
            now, described.edited().with(Lists.map(own, each -> each.latest().id()), true));
    if (!own.isEmpty()) {
      List<Integer> removed =
          Lists.map(
              Lists.filter(own, each -> each.newDescriptor() == null), each -> each.latest().id());
      add(new ChangeRecords.CatalogStep(DescriptorDiff.written(own), removed), 0, CATALOG_SHARD);
    }
  }

  /// Other differences come from concurrent commits. A role grows with its objects, and values show
  /// only its name.
  private boolean isDescribed(DescriptorDiff change) {
    int object = change.latest().id();
    return (edit.hasChanged(object) || described.edited().contains(object))
        && !(change.oldDescriptor() instanceof RoleDescriptor old
            && change.newDescriptor() instanceof RoleDescriptor role
            && old.name().equals(role.name()));
  }

  /// A record is stored with its first row, so it adds no shard to the commit.
  private void add(Change change, int inGroup, byte[] near) {
    if (buffer != null && (inGroup != group || buffer.length() >= BUFFER_BYTES)) {
      flush();
    }
    ByteSink out = buffer;
    if (out == null) {
      out = new ByteSink();
      buffer = out;
      group = inGroup;
      shardKey = near.length > SHARD_KEY_BYTES_MAX ? CATALOG_SHARD : near;
    }
    evident = false;
    ChangeRecords.write(change, out);
    if (out.length() >= BUFFER_BYTES) {
      flush();
    }
  }

  private void flush() {
    if (buffer == null) {
      return;
    }
    byte[] bytes = buffer.toBytes();
    buffer = null;
    for (int from = 0; from < bytes.length; from += PART_BYTES) {
      int to = Math.min(bytes.length, from + PART_BYTES);
      Kind kind = to == bytes.length ? Kind.LAST_PART : Kind.EARLIER_PART;
      put(group, shardKey, ChangeRecords.value(kind, bytes, from, to));
    }
  }

  /// A record expires at once, because slots read it from the history that they protect.
  private void put(int inGroup, byte[] near, byte[] value) {
    id = id == 0 ? Randomness.identity() : id;
    byte[] prefix = ChangeRecords.prefix(inGroup, edit.snapshot().database().id());
    transaction.putWithTtl(ChangeRecords.key(prefix, id, records++, near), value, Duration.ZERO);
  }

  /// Must be called before the storage takes the savepoint.
  public void savepoint(String name) {
    flush();
    savepoints.add(name, described);
  }

  public void rollbackTo(String name) {
    buffer = null;
    described = savepoints.backTo(name);
  }

  public void release(String name) {
    savepoints.release(name);
  }

  /// Declares that the transaction has moved from a catalog to a later committed version.
  public void onRebase(CatalogSnapshot previous) {
    for (int table : unpublished) {
      if (isPublished(table, edit.snapshot()) && !isPublished(table, previous)) {
        publishedMeanwhile.add(table);
      }
    }
  }

  private static boolean isPublished(int table, CatalogSnapshot catalog) {
    return catalog.find(table) instanceof TableDescriptor found
        && catalog.publications().includes(found);
  }

  /// Writes what remains, just before the commit.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the transaction changes the catalog, and lacks
  ///   the records of a table that another has published meanwhile
  public void finish() {
    if (!edit.hasChanges()) {
      if (!evident) {
        flush();
      }
      return;
    }
    if (!publishedMeanwhile.isEmpty()) {
      throw SchemaConflicts.changedMeanwhile();
    }
    flush();
    if (records > 0 || !edit.snapshot().publications().all().isEmpty()) {
      ByteSink out = new ByteSink();
      ChangeRecords.writeIds(unpublished, out);
      put(
          0,
          CATALOG_SHARD,
          ChangeRecords.value(Kind.CATALOG_COMMIT, out.toBytes(), 0, out.length()));
    }
  }
}
