package io.halcyon.sql.restore;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogSize;
import io.halcyon.sql.catalog.store.StatisticsStore;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The catalog's part in `CREATE DATABASE … TEMPLATE`: restores a database of this cluster, as of
/// one snapshot, under new object ids and storage ids. The caller copies the keys.
///
/// Used by one thread.
final class TemplateCopy {
  private static final String OID_REMEDY = "copy the database with pg_dump";

  /// The statistics are written with the catalog, so they must fit in its transaction.
  private static final long STATISTICS_BYTES_MAX = 4 << 20;

  private final CatalogSnapshot template;
  private final DatabaseDescriptor created;
  private final RestoredDatabase restored;

  /// @param template the catalog at the snapshot, scoped to the template
  /// @param created the new database; its id is ignored
  TemplateCopy(CatalogSnapshot template, DatabaseDescriptor created) {
    this.template = template;
    this.created = created;
    this.restored = RestoredDatabase.ofTemplate(template, created);
  }

  List<TableDescriptor> tables() {
    return objects(TableDescriptor.class);
  }

  List<SequenceDescriptor> sequences() {
    return objects(SequenceDescriptor.class);
  }

  private <D extends Descriptor> List<D> objects(Class<D> kind) {
    return restored.objects().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /// Returns where the keys of each of the template's storage ids go.
  NavigableMap<Integer, StorageLocation> locations() {
    NavigableMap<Integer, StorageLocation> locations = new TreeMap<>();
    for (TableDescriptor table : tables()) {
      Renumbering.storageIdsOf(List.of(table)).forEach(id -> locations.put(id, locationOf(table)));
    }
    sequences()
        .forEach(each -> locations.put(each.positionKey(), StorageLocation.colocatedWith(created)));
    return locations;
  }

  /// As in PostgreSQL, the tables of the template's default tablespace go to that of the new
  /// database, and the others stay in theirs.
  private StorageLocation locationOf(TableDescriptor table) {
    int group =
        table.group() == template.tablespaces().groupOf(template.database())
            ? template.tablespaces().groupOf(created)
            : table.group();
    return group == 0 && table.colocated()
        ? StorageLocation.colocatedWith(created)
        : StorageLocation.inGroup(group);
  }

  /// Returns whether a later catalog still has the roles and tablespaces that the copy refers to.
  boolean fits(CatalogSnapshot later) {
    return restored.neededRoles().stream().allMatch(role -> later.find(role) != null)
        && locations().values().stream()
            .distinct()
            .map(location -> template.tablespaces().ofGroup(location.group()))
            .allMatch(tablespace -> tablespace == null || later.find(tablespace.id()) != null);
  }

  /// Reads what the commit writes besides the catalog.
  ///
  /// @param snapshot the template's
  /// @param storageIds the shadow ids that have the keys, by the template's storage ids
  /// @throws io.halcyon.sql.error.SqlError 0A000 if a stored OID cannot be changed
  Loaded inspect(
      Storage storage,
      StorageReads snapshot,
      Map<Integer, Integer> storageIds,
      Runnable heartbeat) {
    CatalogSnapshot whole = template.whole();
    var references = new OidReferences(whole, whole, restored.objects(), restored.roles());
    OidRows.requireNoPlainOids(
        storage, whole, restored.objects(), storageIds, references, heartbeat);
    List<OidRows> oidRows =
        OidRows.findAll(
            storage, whole, restored.objects(), storageIds, references, OID_REMEDY, heartbeat);
    Map<Integer, TableStatistics> statistics =
        new HashMap<>(StatisticsStore.load(snapshot, tables(), STATISTICS_BYTES_MAX));
    for (OidRows rows : oidRows) {
      statistics.computeIfPresent(rows.table(), (_, known) -> rows.withoutOldValues(known));
    }
    return new Loaded(storageIds, oidRows, statistics);
  }

  /// A copy whose keys are complete.
  final class Loaded {
    private final Map<Integer, Integer> storageIds;
    private final List<OidRows> oidRows;
    private final Map<Integer, TableStatistics> statistics;

    private Loaded(
        Map<Integer, Integer> storageIds,
        List<OidRows> oidRows,
        Map<Integer, TableStatistics> statistics) {
      this.storageIds = storageIds;
      this.oidRows = oidRows;
      this.statistics = statistics;
    }

    boolean hasStatistics() {
      return !statistics.isEmpty();
    }

    /// Writes the new database to the catalog. The caller publishes the shadow ids.
    ///
    /// @param current the whole catalog as the transaction sees it, which the copy {@link #fits}
    /// @return the new tables without statistics
    /// @throws io.halcyon.sql.error.SqlError 54000 if the catalog would be too large
    List<TableDescriptor> write(
        LockingAccess transaction,
        CatalogSnapshot current,
        RoleDescriptor owner,
        int clusterVersion) {
      var renumbering =
          new Renumbering(Renumbering.allocateIds(transaction, restored.objects()), storageIds);
      CatalogEdit edit = new CatalogEdit(current);
      edit.replace(Lists.map(restored.objects(), each -> renumbering.of(placed(each))), List.of());
      edit.replace(restored.grantees(current, renumbering), List.of());
      Owners.transfer(
          edit,
          Owners.withDatabase(template).stream().map(renumbering::id).collect(Collectors.toSet()),
          owner);
      CatalogSize.OF_HEAP.require(current, edit.snapshot());
      oidRows.forEach(rows -> rows.rewrite(transaction, edit.snapshot(), renumbering));
      edit.write(transaction, clusterVersion, _ -> false);
      if (hasStatistics()) {
        StatisticsStore.logChange(
            transaction,
            statistics.keySet().stream().map(id -> (long) renumbering.id(id)).toList());
        statistics.forEach((id, known) ->
            StatisticsStore.write(transaction, edit.snapshot().table(renumbering.id(id)), known));
      }
      return tables().stream()
          .filter(table -> !statistics.containsKey(table.id()))
          .map(table -> edit.snapshot().table(renumbering.id(table.id())))
          .toList();
    }
  }

  private Descriptor placed(Descriptor object) {
    return object instanceof TableDescriptor table
            && table.placement().mode() == Placement.Mode.COLOCATED
            && locationOf(table).pinned()
        ? table.withPlacement(Placement.DEFAULT)
        : object;
  }
}
