package io.halcyon.sql.engine.transaction;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// The tables that only finished statements of a READ COMMITTED transaction have used, and only to
/// read. Nothing validates those reads, so the transaction survives the move of such a table
/// (docs/internals/colocation.md#the-cutover). Owned by the session's thread.
final class FinishedReads {
  private final Set<Integer> tables = new HashSet<>();
  // The tables whose rows a statement may have modified or locked. Each covers its partitions.
  private final Set<Integer> claimed = new HashSet<>();
  private boolean mayHaveClaimedAny;

  /// Records what a statement is about to do.
  ///
  /// @param written the tables whose rows it may modify or lock
  /// @param hidesTables whether it may use tables that it does not name
  void declare(Collection<Integer> written, boolean hidesTables) {
    claimed.addAll(written);
    mayHaveClaimedAny |= hidesTables;
  }

  /// Records that no statement is using the given tables any longer.
  void finish(Collection<Integer> used) {
    tables.addAll(used);
  }

  /// Records that a statement uses a table, and returns whether its use had finished.
  boolean resume(int table) {
    return !tables.isEmpty() && tables.remove(table);
  }

  /// Returns the finished reads whose tables have moved between two catalogs.
  ///
  /// @param later called only if a table may have moved
  List<Integer> moved(CatalogSnapshot earlier, Supplier<CatalogSnapshot> later) {
    List<Integer> movable = Lists.filter(tables, id -> isMovable(id, earlier));
    if (movable.isEmpty()) {
      return movable;
    }
    CatalogSnapshot current = later.get();
    return Lists.filter(movable, id -> hasMoved(id, earlier, current));
  }

  private boolean isMovable(int id, CatalogSnapshot catalog) {
    return !mayHaveClaimedAny
        && catalog.find(id) instanceof TableDescriptor table
        && (table.colocated() || table.partitioned())
        && !Lists.any(
            catalog.partitions().withAncestors(table), each -> claimed.contains(each.id()));
  }

  /// Returns whether a table, or one of its partitions, has moved between two catalogs.
  static boolean hasMoved(int id, CatalogSnapshot earlier, CatalogSnapshot later) {
    return earlier.find(id) instanceof TableDescriptor table
        && Lists.any(
            earlier.partitions().subtree(table),
            old -> later.find(old.id()) instanceof TableDescriptor now && now.isMoveOf(old));
  }
}
