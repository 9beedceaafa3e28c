package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The catalog as a transaction changes it: a committed version, and what the transaction has made
/// of it so far. Owned by the session's thread.
public final class CatalogEdit {
  private final Map<Integer, Descriptor> written = new TreeMap<>();
  private final Set<Integer> removed = new HashSet<>();
  private final Savepoints<State> savepoints = new Savepoints<>();
  // Few transactions need one.
  private @Nullable CatalogSize size;
  private CatalogSnapshot base;
  private CatalogSnapshot now;

  private record State(Map<Integer, Descriptor> written, Set<Integer> removed) {
    boolean isEmpty() {
      return written.isEmpty() && removed.isEmpty();
    }
  }

  public CatalogEdit(CatalogSnapshot base) {
    this.base = base;
    this.now = base;
  }

  /// Returns the catalog as the transaction sees it.
  public CatalogSnapshot snapshot() {
    return now;
  }

  /// Returns whether anything is changed that others know of.
  public boolean changed() {
    return Lists.any(written.values(), object -> !SchemaDescriptor.isTemporary(object))
        || Lists.any(removed, id -> !SchemaDescriptor.isTemporary(base.find(id)));
  }

  /// Requires that routers have room for the catalog with these changes.
  ///
  /// @return how many bytes the definitions of the session's temporary tables take with them
  /// @throws io.halcyon.sql.error.SqlError 54000
  public long requireRoom() {
    size = size == null ? new CatalogSize() : size;
    return size.require(base, written, removed);
  }

  /// Puts an object, new or in place of the one of its id.
  public void put(Descriptor descriptor) {
    written.put(descriptor.id(), descriptor);
    removed.remove(descriptor.id());
    now = now.with(List.of(descriptor), List.of());
  }

  /// Removes an object.
  public void remove(int id) {
    removeAll(List.of(id));
  }

  /// Removes objects, of whatever database.
  public void removeAll(Collection<Integer> ids) {
    ids.forEach(written::remove);
    ids.stream().filter(id -> base.whole().find(id) != null).forEach(removed::add);
    now = isEmpty() ? base : now.with(List.of(), ids);
  }

  private boolean isEmpty() {
    return written.isEmpty() && removed.isEmpty();
  }

  /// Goes on from a later committed version, with the changes so far on top of that.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if they, or those before a savepoint, are not
  ///   independent of what has been committed; nothing changes then
  public void rebase(CatalogSnapshot committed) {
    State state = new State(written, removed);
    if (state.isEmpty() && savepoints.count() == 0) {
      base = committed;
      now = committed;
      return;
    }
    CatalogChange first = new CatalogChange(base, committed);
    State moved = over(first, committed, state);
    Map<State, State> known = new HashMap<>();
    savepoints.replaceAll(
        saved -> known.computeIfAbsent(saved, _ -> over(first, committed, saved)));
    base = committed;
    restore(moved);
  }

  /// Requires that the changes so far could be put on top of a later version.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001
  public void requireIndependentOf(CatalogSnapshot committed) {
    var _ = over(new CatalogChange(base, committed), committed, new State(written, removed));
  }

  private State over(CatalogChange first, CatalogSnapshot committed, State state) {
    if (state.isEmpty()) {
      return new State(Map.of(), Set.of());
    }
    CatalogSnapshot changed = base.with(state.written().values(), state.removed());
    CatalogChange own = new CatalogChange(base, changed);
    Set<Integer> ids = new HashSet<>(state.written().keySet());
    ids.addAll(state.removed());
    own.requireIndependentOf(first, ids);
    Map<Integer, Descriptor> merged = new TreeMap<>(state.written());
    merged.replaceAll((_, descriptor) -> own.over(first, descriptor));
    requireSameFunctions(changed, committed, committed.with(merged.values(), state.removed()));
    return new State(merged, Set.copyOf(state.removed()));
  }

  /// One may have stored results of a function that the other has changed.
  private static void requireSameFunctions(
      CatalogSnapshot one, CatalogSnapshot other, CatalogSnapshot both) {
    if (new PinnedFunctions(one).outdatedIn(both) != null
        || new PinnedFunctions(other).outdatedIn(both) != null) {
      throw CatalogStore.changedMeanwhile();
    }
  }

  public void savepoint(String name) {
    savepoints.add(name, new State(new TreeMap<>(written), new HashSet<>(removed)));
  }

  public void rollbackTo(String name) {
    restore(savepoints.backTo(name));
  }

  private void restore(State state) {
    written.clear();
    written.putAll(state.written());
    removed.clear();
    removed.addAll(state.removed());
    now = isEmpty() ? base : base.with(written.values(), removed);
  }

  public void release(String name) {
    savepoints.release(name);
  }

  /// Writes the changes.
  public void write(StorageTransaction transaction) {
    List<Descriptor> all = new ArrayList<>();
    for (Descriptor descriptor : written.values()) {
      if (!SchemaDescriptor.isTemporary(descriptor)) {
        all.add(descriptor);
      }
    }
    List<Integer> gone =
        removed.stream().filter(id -> !SchemaDescriptor.isTemporary(base.find(id))).toList();
    List<Integer> temporary =
        base.all().stream().filter(SchemaDescriptor::isTemporary).map(Descriptor::id).toList();
    CatalogStore.write(
        transaction, temporary.isEmpty() ? base : base.with(List.of(), temporary), all, gone);
  }

  /// @throws io.halcyon.sql.error.SqlError 3B001 if the transaction has no savepoint of a name
  public void requireSavepoint(String name) {
    savepoints.require(name);
  }
}
