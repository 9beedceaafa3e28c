package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.ClusterPlacement;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.StorageWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps the cluster's placement rules consistent with the catalog's tablespaces, although no
/// transaction covers both (docs/internals/tablespaces.md#rules). Thread-safe; its methods block.
public record TablespaceRules(Storage storage) {
  private static final Pattern RULE_NAME = Pattern.compile("(?s).*#([0-9]{1,9})");

  /// Each attempt to create a tablespace has its own rule, so a failed attempt cannot change the
  /// rule of the successful one.
  private static String ruleName(String tablespace, int reservation) {
    return tablespace + "#" + (reservation - StorageIdAllocator.FIRST);
  }

  /// Creates a placement group. The group is dropped again if its reservation expires before a
  /// commit publishes it.
  ///
  /// @throws SqlError 22023 if the cluster cannot satisfy the rule
  public TablespaceDescriptor create(int id, String name, PlacementOptions options) {
    int reservation = StorageIdAllocator.allocateShadow(storage, StorageLocation.SPREAD);
    try {
      int group = storage.placement().define(ruleName(name, reservation), 0, options);
      storage.update(transaction -> StorageIdAllocator.reuseGroup(transaction, group));
      return new TablespaceDescriptor(id, name, group, reservation, options, null);
    } catch (HalcyonException | SqlError e) {
      StorageIdAllocator.abandon(storage, reservation);
      throw e;
    }
  }

  /// Lets a transaction that adds a tablespace commit only while its group is reserved.
  public static void requireReserved(StorageReads transaction, TablespaceDescriptor created) {
    if (StorageIdAllocator.isAbandoned(transaction, created.reservation())) {
      throw SchemaConflicts.changedMeanwhile();
    }
  }

  /// Ends the reservation of a tablespace that a transaction drops.
  public static void release(StorageWrites transaction, TablespaceDescriptor dropped) {
    StorageIdAllocator.markAbandoned(transaction, dropped.reservation());
    StorageIdAllocator.dropGroup(transaction, dropped.group());
  }

  /// Applies a committed catalog change to the placement rules. Returns a warning for each change
  /// that is not yet in effect.
  public List<SqlError> apply(CatalogSnapshot before, CatalogSnapshot after) {
    List<SqlError> warnings = new ArrayList<>();
    List<TablespaceDescriptor> all = new ArrayList<>(before.tablespaces().all());
    all.addAll(Lists.filter(after.tablespaces().all(), each -> before.find(each.id()) == null));
    for (TablespaceDescriptor each : all) {
      String problem = "";
      try {
        if (before.find(each.id()) == null) {
          StorageIdAllocator.abandon(storage, each.reservation());
        } else {
          problem = apply(each, after.find(each.id()));
        }
      } catch (HalcyonException | SqlError e) {
        problem = String.valueOf(e.getMessage());
      }
      if (!problem.isEmpty()) {
        warnings.add(
            new SqlError(
                    SqlState.WARNING,
                    "the change of tablespace \"%s\" is not fully in effect yet"
                        .formatted(each.name()))
                .withDetail(problem)
                .withHint("It continues in the background; see halcyon admin placement."));
      }
    }
    return warnings;
  }

  private String apply(TablespaceDescriptor old, @Nullable Descriptor changed) {
    if (!(changed instanceof TablespaceDescriptor now)) {
      storage.placement().drop(old.group());
    } else if (!now.options().equals(old.options())) {
      define(now);
      return storage.placement().rules().stream()
          .filter(rule -> rule.group() == now.group())
          .map(ClusterPlacement.Rule::problem)
          .findAny()
          .orElse("");
    }
    return "";
  }

  /// Corrects a rule that a failed router has left different from the catalog.
  ///
  /// @param catalogs returns the catalog that a transaction sees
  public void reconcile(
      ClusterPlacement.Rule rule, Function<StorageTransaction, CatalogSnapshot> catalogs) {
    Matcher name = RULE_NAME.matcher(rule.name());
    if (!name.matches()) {
      return;
    }
    int reservation = StorageIdAllocator.FIRST + Integer.parseInt(name.group(1));
    // The order of these reads matters: once the reservation has ended, no catalog can gain the
    // group.
    boolean ended = storage.readSnapshot(now -> StorageIdAllocator.isAbandoned(now, reservation));
    TablespaceDescriptor owner = storage.readSnapshot(catalogs).tablespaces().ofGroup(rule.group());
    if (owner == null && ended) {
      storage.placement().drop(rule.group());
    } else if (owner != null && !owner.options().equals(rule.options())) {
      define(owner);
    }
  }

  private void define(TablespaceDescriptor tablespace) {
    var _ =
        storage
            .placement()
            .define(
                ruleName(tablespace.name(), tablespace.reservation()),
                tablespace.group(),
                tablespace.options());
  }
}
