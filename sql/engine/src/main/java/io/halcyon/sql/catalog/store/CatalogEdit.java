package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.IdSet;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A transaction's working copy of the catalog: a committed base version, and the transaction's
/// edits so far. Owned by the session's thread.
public final class CatalogEdit {
  private final Savepoints<State> savepoints = new Savepoints<>();
  // Created lazily, because few transactions need it.
  private @Nullable CatalogSize size;
  private CatalogSnapshot base;
  private State state;

  /// @param shared the ids of the written or removed persistent objects
  /// @param temporary the ids of the written or removed temporary objects
  private record State(CatalogSnapshot catalog, IdSet shared, IdSet temporary) {
    State(CatalogSnapshot unchanged) {
      this(unchanged, IdSet.EMPTY, IdSet.EMPTY);
    }

    boolean isEmpty() {
      return shared.isEmpty() && temporary.isEmpty();
    }
  }

  public CatalogEdit(CatalogSnapshot base) {
    this.base = base;
    this.state = new State(base);
  }

  /// Returns the catalog as the transaction sees it.
  public CatalogSnapshot snapshot() {
    return state.catalog();
  }

  /// Returns whether any persistent object has changed.
  public boolean hasChanges() {
    return !state.shared().isEmpty();
  }

  /// Checks that the edited catalog is within the size limit of routers.
  ///
  /// @return the size in bytes of the definitions of the session's temporary tables, including the
  ///   edits
  /// @throws io.halcyon.sql.error.SqlError 54000
  public long requireWithinSizeLimit() {
    size = size == null ? new CatalogSize(base) : size;
    return size.require(base, snapshot());
  }

  /// Adds an object, or replaces the object with the same id.
  public void put(Descriptor descriptor) {
    replace(List.of(descriptor), List.of());
  }

  /// Removes an object.
  public void remove(int id) {
    removeAll(List.of(id));
  }

  /// Removes objects from any database.
  public void removeAll(Collection<Integer> ids) {
    replace(List.of(), ids);
  }

  /// Removes some objects and writes others in one step, so they may depend on each other in any
  /// order.
  public void replace(List<Descriptor> written, Collection<Integer> removed) {
    CatalogSnapshot catalog = snapshot().with(written, removed);
    List<Integer> ids = new ArrayList<>(removed);
    written.forEach(object -> ids.add(object.id()));
    IdSet shared = state.shared();
    IdSet temporary = state.temporary();
    for (int id : ids) {
      Descriptor now = catalog.whole().find(id);
      Descriptor latest = now == null ? base.whole().find(id) : now;
      boolean own = SchemaDescriptor.isTemporary(latest);
      shared = shared.with(List.of(id), latest != null && !own);
      temporary = temporary.with(List.of(id), own);
    }
    State next = new State(catalog, shared, temporary);
    state = next.isEmpty() ? new State(base) : next;
  }

  /// Rebases the edits onto a later committed version.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the edits, or those at a savepoint, are not
  ///   independent of the committed changes; nothing changes in that case
  public void rebase(CatalogSnapshot committed) {
    State moved = rebased(state, committed);
    IdentityHashMap<State, State> known = new IdentityHashMap<>();
    known.put(state, moved);
    savepoints.replaceAll(saved -> known.computeIfAbsent(saved, _ -> rebased(saved, committed)));
    base = committed;
    state = moved;
  }

  /// Checks that the edits could be rebased onto a later version.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001
  public void requireIndependentOf(CatalogSnapshot committed) {
    var _ = rebased(state, committed);
  }

  private State rebased(State own, CatalogSnapshot committed) {
    if (own.isEmpty()) {
      return new State(committed);
    }
    CatalogChange first = new CatalogChange(base, committed);
    new CatalogChange(base, own.catalog())
        .requireIndependentOf(
            first, id -> own.shared().contains(id) || own.temporary().contains(id));
    CatalogSnapshot both = first.appliedTo(own.catalog());
    // One change may have stored results of a function that the other has modified.
    List<Descriptor> theirs = DescriptorDiff.written(DescriptorDiff.between(base, committed));
    if (new PinnedFunctions(own.catalog()).outdatedIn(both) != null
        || new PinnedFunctions(committed).outdatedIn(both, theirs) != null) {
      throw SchemaConflicts.changedMeanwhile();
    }
    return new State(both, own.shared(), own.temporary());
  }

  public void savepoint(String name) {
    savepoints.add(name, state);
  }

  public void rollbackTo(String name) {
    state = savepoints.backTo(name);
  }

  public void release(String name) {
    savepoints.release(name);
  }

  /// Writes the edits.
  ///
  /// @param level the cluster version
  /// @param locked selects the tables that the transaction has locked against readers
  public void write(StorageTransaction transaction, int level, IntPredicate locked) {
    new CatalogWriter(transaction, level)
        .write(stored(base), stored(snapshot()), state.shared(), locked);
  }

  private static CatalogSnapshot stored(CatalogSnapshot catalog) {
    return catalog.whole().with(List.of(), Lists.map(catalog.temporary(), Descriptor::id));
  }

  /// @throws io.halcyon.sql.error.SqlError 3B001 if the transaction has no savepoint with this name
  public void requireSavepoint(String name) {
    savepoints.require(name);
  }
}
