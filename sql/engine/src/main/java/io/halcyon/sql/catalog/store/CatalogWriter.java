package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.ObjectCounts;
import io.halcyon.sql.catalog.RecordedReferences;
import io.halcyon.sql.catalog.References;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.storage.ReadsAndWrites;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/// Writes one change of the catalog: its rows, its log entry and the next version. Not thread-safe.
final class CatalogWriter {
  /// Transactions without a catalog lease read the version, and these ids with it.
  private static final int INLINE_IDS_MAX = 64;

  /// How many other objects get their references stored with one change.
  private static final int MIGRATED_MAX = 1000;

  private final ReadsAndWrites transaction;
  private final int clusterVersion;
  private final SortedSet<Long> changedRows = new TreeSet<>();

  CatalogWriter(ReadsAndWrites transaction, int clusterVersion) {
    this.transaction = transaction;
    this.clusterVersion = clusterVersion;
  }

  /// Writes the change. Each affected table is written with its next version, even if it is
  /// otherwise unchanged, because a commit validates only the keys of its own tables
  /// (docs/adr/0048).
  ///
  /// @param before the whole catalog, at the version that the transaction has read
  /// @param ids the objects to write, or to remove if `after` lacks them
  /// @param locked selects the tables that were locked against readers, even if they are unchanged
  void write(
      CatalogSnapshot before,
      CatalogSnapshot after,
      Collection<Integer> ids,
      AffectedTables affected,
      IntPredicate locked) {
    ObjectCounts.requireWithinLimits(before, after);
    Map<Integer, DescriptorDiff> changes = new TreeMap<>();
    ids.forEach(id -> changes.put(id, new DescriptorDiff(before.find(id), after.find(id))));
    affected
        .accessIds()
        .forEach(id -> ReadVersions.write(transaction, id, before.version() + 1, true));
    for (int id : affected.tables()) {
      if (affected.forReaders().contains(id) || locked.test(id)) {
        ReadVersions.write(transaction, id, before.version() + 1, after.find(id) == null);
      }
      if (after.find(id) instanceof TableDescriptor table
          && table.version() == before.table(id).version()) {
        changes.put(id, new DescriptorDiff(before.find(id), table.next()));
      }
    }
    // A restore can bring a built-in object back.
    List<Integer> dropped =
        Lists.filter(ids, id -> id >= CatalogSnapshot.FIRST_USER_ID && after.find(id) == null);
    Map<Integer, RoleDescriptor> pruned = new TreeMap<>();
    for (int object : dropped) {
      for (RoleDescriptor role : after.grantees(object)) {
        pruned.put(
            role.id(), pruned.getOrDefault(role.id(), role).with(Grant.none(role.id(), object)));
      }
    }
    pruned.forEach((id, role) -> changes.put(id, new DescriptorDiff(before.find(id), role)));
    changes.forEach(this::writeObject);
    writeReferences(Lists.filter(changes.values(), CatalogWriter::redefines), after);
    writeVersion(before.version() + 1);
  }

  /// Returns whether a change is more than a table's next version, which DML writes too.
  private static boolean redefines(DescriptorDiff change) {
    return change.versions().findAny().isPresent()
        && !Footprints.isOnlyNewVersion(change.oldDescriptor(), change.newDescriptor());
  }

  /// Writes the references of redefined objects, and of others that have no row yet. The latter
  /// migrates the objects of earlier cluster versions.
  private void writeReferences(List<DescriptorDiff> redefined, CatalogSnapshot after) {
    if (redefined.isEmpty()) {
      return;
    }
    References references = ReferenceRecorder.complete(after).references();
    Set<Integer> ids = new TreeSet<>();
    for (DescriptorDiff change : redefined) {
      if (change.versions().anyMatch(each -> !StoredTexts.of(each).isEmpty())) {
        ids.add(change.latest().id());
      }
    }
    references.unstored().stream().limit(MIGRATED_MAX).forEach(ids::add);
    for (int id : ids) {
      RecordedReferences recorded = references.current(id);
      changedRows.add(CatalogRows.rowId(id, 0));
      if (recorded == null) {
        transaction.delete(ReferenceRows.key(id));
      } else {
        transaction.put(ReferenceRows.key(id), ReferenceRows.format(recorded));
      }
    }
  }

  private void writeObject(int id, DescriptorDiff change) {
    changedRows.add(CatalogRows.rowId(id, 0));
    if (change.versions().anyMatch(RoleDescriptor.class::isInstance)) {
      writeGrants(change);
    }
    Descriptor now = change.newDescriptor();
    if (now == null) {
      transaction.delete(CatalogStore.objectKey(id));
    } else {
      transaction.put(
          CatalogStore.objectKey(id),
          now instanceof RoleDescriptor role
              ? CatalogRows.formatSplit(role)
              : DescriptorCodec.format(now, clusterVersion));
    }
  }

  /// Writes the changed grants, or all if they were inline.
  private void writeGrants(DescriptorDiff change) {
    RoleDescriptor role = change.newRole();
    boolean wasSplit =
        change.oldDescriptor() != null
            && CatalogRows.isSplit(
                transaction.peek(List.of(CatalogStore.objectKey(role.id()))).getFirst());
    List<Integer> changed = change.oldRole().objectsDifferingIn(role);
    changed.forEach(object -> changedRows.add(CatalogRows.rowId(role.id(), object)));
    for (int object : wasSplit ? changed : role.withoutObjects().objectsDifferingIn(role)) {
      byte[] key = CatalogRows.key(CatalogRows.rowId(role.id(), object));
      Grant grant = role.grantOn(object);
      if (grant.equals(Grant.none(role.id(), object))) {
        transaction.delete(key);
      } else {
        transaction.put(key, CatalogRows.format(grant));
      }
    }
  }

  private void writeVersion(long version) {
    CatalogStore.LOG.append(transaction, version, changedRows);
    boolean inline =
        changedRows.size() <= INLINE_IDS_MAX && !Lists.any(changedRows, CatalogRows::isGrant);
    Set<Long> listed = inline ? changedRows : Set.of();
    ByteBuffer value =
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES * listed.size()).putLong(version);
    listed.forEach(row -> value.putInt(CatalogRows.objectId(row)));
    transaction.put(CatalogStore.versionKey(), value.array());
  }
}
