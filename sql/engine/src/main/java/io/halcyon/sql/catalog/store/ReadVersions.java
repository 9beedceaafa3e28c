package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableReplication;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets a transaction that has only read a table commit after a change that concerns only its
/// writers (docs/adr/0048). Every other change of a table also writes its *read version*, which
/// such a transaction validates instead of the descriptor.
///
/// Keys: `table 1 | index 22 | table (4)`, with a catalog version (8).
///
/// A revocation writes such a key for each {@link Access} that it takes away, with that id.
///
/// An instance serves one transaction.
public final class ReadVersions {
  /// Longer than any transaction that can have read a dropped table, or used a revoked privilege.
  private static final Duration RETENTION_AFTER_DROP = Duration.ofDays(2);

  private final Storage storage;

  public ReadVersions(Storage storage) {
    this.storage = storage;
  }

  /// Returns the key that changes when the readers of a table must not commit.
  public byte[] keyToValidate(int table) {
    return key(table);
  }

  /// Returns the key that changes when a role loses one of {@link ActingRoles#accessIds}.
  public static byte[] accessKey(int accessId) {
    return key(accessId);
  }

  /// Returns whether a table can still be read with its descriptor from an earlier catalog. Blocks
  /// on a read if the table has changed.
  public boolean isStillReadable(int table, CatalogSnapshot earlier, CatalogSnapshot later) {
    return earlier.sameTable(table, later)
        || (isReadCompatible(earlier.table(table), later.find(table))
            && storage.readSnapshot(now -> read(now, table)) <= earlier.version());
  }

  private static long read(StorageReads transaction, int table) {
    byte[] value = transaction.peek(List.of(key(table))).getFirst();
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  static void write(StorageWrites transaction, int table, long version, boolean expires) {
    byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(version).array();
    if (expires) {
      // Deleting a key that was never written would not be seen as a change.
      transaction.putWithTtl(key(table), value, RETENTION_AFTER_DROP);
    } else {
      transaction.put(key(table), value);
    }
  }

  /// Returns whether a change of a table or type concerns only writers: it adds indexes, foreign
  /// keys or triggers, validates constraints, or changes triggers, index names, comments or
  /// publications.
  static boolean isReadCompatible(@Nullable Descriptor old, @Nullable Descriptor now) {
    if (old instanceof TableDescriptor was && now instanceof TableDescriptor is) {
      return Lists.map(is.foreignKeys(), ForeignKeyDescriptor::id)
              .containsAll(Lists.map(was.foreignKeys(), ForeignKeyDescriptor::id))
          && Lists.map(is.triggers(), TriggerDescriptor::id)
              .containsAll(Lists.map(was.triggers(), TriggerDescriptor::id))
          && addsOnlyIndexesAndComments(forReaders(was), forReaders(is));
    }
    return old instanceof UserDefinedType was
        && now instanceof UserDefinedType is
        && was.commented(null).equals(is.commented(null));
  }

  /// Returns whether a table differs at most by new indexes or changed comments.
  static boolean addsOnlyIndexesAndComments(TableDescriptor was, TableDescriptor is) {
    List<IndexDescriptor> kept =
        Lists.filter(is.indexes(), index -> index.number() < was.nextIndex());
    return was.uncommented()
        .unversioned()
        .equals(is.withIndexes(kept, was.nextIndex()).uncommented().unversioned());
  }

  /// Returns a table without the parts on which no query's result depends.
  private static TableDescriptor forReaders(TableDescriptor table) {
    TableDescriptor plain =
        table
            .withForeignKeys(List.of())
            .withChecks(Lists.map(table.checks(), CheckDescriptor::valid))
            .withIndexes(Lists.map(table.indexes(), index -> index.named("")), table.nextIndex())
            .withReplication(TableReplication.DEFAULT);
    for (TriggerDescriptor trigger : table.triggers()) {
      plain = plain.replacing(trigger, null);
    }
    return plain;
  }

  private static byte[] key(int table) {
    return CatalogIndex.READ_VERSIONS
        .key()
        .appendInt4(table, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
