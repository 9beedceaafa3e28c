package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.IdSet;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.reference.CapturedNames;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Savepoints;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A transaction's working copy of the catalog: a committed base version, and the transaction's
/// edits so far. Owned by the session's thread.
public final class CatalogEdit {
  private final Savepoints<State> savepoints = new Savepoints<>();
  private final ActingRoles roles;
  private CatalogSnapshot base;
  private State state;

  /// @param shared the ids of the written or removed persistent objects
  /// @param temporary the ids of the written or removed temporary objects
  /// @param steps the last step that has a footprint; null if there is none
  /// @param recorded the catalog after that step
  private record State(
      CatalogSnapshot catalog,
      IdSet shared,
      IdSet temporary,
      @Nullable Step steps,
      CatalogSnapshot recorded) {
    State(CatalogSnapshot unchanged) {
      this(unchanged, IdSet.EMPTY, IdSet.EMPTY, null, unchanged);
    }

    boolean isEmpty() {
      return shared.isEmpty() && temporary.isEmpty();
    }
  }

  /// The footprint of some edits, usually those of a statement. A rebase probes these, so a long
  /// migration does not compare its whole catalog again for each concurrent commit.
  private static final class Step {
    private final @Nullable Step previous;
    private final Footprint stored;
    private final Footprint temporary;

    Step(@Nullable Step previous, Footprint stored, Footprint temporary) {
      this.previous = previous;
      this.stored = stored;
      this.temporary = temporary;
    }
  }

  /// Starts edits that rely on no role's privileges.
  public CatalogEdit(CatalogSnapshot base) {
    this(base, new ActingRoles());
  }

  public CatalogEdit(CatalogSnapshot base, ActingRoles roles) {
    this.roles = roles;
    this.base = base;
    this.state = new State(base);
  }

  /// Returns the catalog as the transaction sees it.
  public CatalogSnapshot snapshot() {
    return state.catalog();
  }

  /// Returns the committed version that the edits are based on.
  public CatalogSnapshot base() {
    return base;
  }

  /// Returns whether a persistent object has been written or removed.
  public boolean hasChanged(int id) {
    return state.shared().contains(id);
  }

  /// Returns whether any persistent object has changed.
  public boolean hasChanges() {
    return !state.shared().isEmpty();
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
    State next = new State(catalog, shared, temporary, state.steps(), state.recorded());
    state = next.isEmpty() ? new State(base) : next;
  }

  /// Ends a step of edits, and returns its footprint on persistent objects.
  public Footprint endStep() {
    CatalogSnapshot from = state.recorded();
    CatalogSnapshot to = state.catalog();
    if (from == to) {
      return new Footprint();
    }
    Map<Boolean, List<DescriptorDiff>> changes =
        DescriptorDiff.between(from.whole(), to.whole()).stream()
            .collect(
                Collectors.partitioningBy(each -> SchemaDescriptor.isTemporary(each.latest())));
    Step step =
        new Step(
            state.steps(),
            Footprints.ofEdits(from, to, changes.getOrDefault(false, List.of()), roles),
            Footprints.ofEdits(from, to, changes.getOrDefault(true, List.of()), roles));
    state = new State(to, state.shared(), state.temporary(), step, to);
    return step.stored;
  }

  /// Returns the footprint of all edits on persistent objects.
  public Footprint footprint() {
    var _ = endStep();
    Footprint all = new Footprint();
    for (Step step = state.steps(); step != null; step = step.previous) {
      all.addAll(step.stored);
    }
    return all;
  }

  /// Rebases the edits onto a later committed version.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the edits, or those at a savepoint, are not
  ///   independent of the committed changes; nothing changes in that case
  public void rebase(CatalogSnapshot committed) {
    var _ = endStep();
    Rebase rebase = new Rebase(committed);
    State moved = rebase.of(state);
    savepoints.replaceAll(rebase::of);
    base = committed;
    state = moved;
  }

  /// Checks that the edits could be rebased onto a later version.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001
  public void requireIndependentOf(CatalogSnapshot committed) {
    var _ = endStep();
    var _ = new Rebase(committed).of(state);
  }

  /// Moves states to a later version. The states of savepoints share most of their steps.
  private final class Rebase {
    private final CatalogSnapshot committed;
    private final IdentityHashMap<State, State> moved = new IdentityHashMap<>();
    private final Set<Step> checked = new HashSet<>();
    private @Nullable Footprint first;

    Rebase(CatalogSnapshot committed) {
      this.committed = committed;
    }

    State of(State own) {
      return own.isEmpty() ? new State(committed) : moved.computeIfAbsent(own, this::merge);
    }

    private State merge(State own) {
      first = first == null ? Footprints.ofCommitted(base, committed) : first;
      List<CatalogSnapshot> names = List.of(base, own.catalog(), committed);
      for (Step step = own.steps(); step != null && checked.add(step); step = step.previous) {
        step.stored.requireIndependentOf(first, names);
        step.temporary.requireIndependentOf(first, names);
      }
      CatalogSnapshot both = new CatalogChange(base, committed).appliedTo(own.catalog());
      List<Descriptor> theirs = DescriptorDiff.written(DescriptorDiff.between(base, committed));
      List<Descriptor> ours = DescriptorDiff.written(DescriptorDiff.between(base, own.catalog()));
      if (CapturedNames.any(ours, own.catalog(), theirs, both)
          || CapturedNames.any(theirs, committed, ours, both)) {
        throw SchemaConflicts.changedMeanwhile();
      }
      // One change may have stored results of a function that the other has modified.
      if (new PinnedFunctions(own.catalog()).outdatedIn(both) != null
          || new PinnedFunctions(committed).outdatedIn(both, theirs) != null) {
        throw SchemaConflicts.changedMeanwhile();
      }
      return new State(both, own.shared(), own.temporary(), own.steps(), both);
    }
  }

  public void savepoint(String name) {
    var _ = endStep();
    savepoints.add(name, state);
  }

  public void rollbackTo(String name) {
    state = savepoints.backTo(name);
  }

  public void release(String name) {
    savepoints.release(name);
  }

  /// Returns what the edits affect; see {@link AffectedTables#between}.
  public AffectedTables affected() {
    return AffectedTables.between(stored(base), stored(snapshot()));
  }

  /// Returns the classes of databases that the commit of the edits must fence.
  ///
  /// @param affected the result of {@link #affected}, whose tables get new versions
  public DatabaseClasses classes(AffectedTables affected) {
    CatalogSnapshot before = stored(base);
    CatalogSnapshot after = stored(snapshot());
    DatabaseClasses classes = DatabaseClasses.changedBetween(before, after);
    for (int table : affected.tables()) {
      classes = classes.union(DatabaseClasses.ofObject(table, before, after));
    }
    return classes;
  }

  /// Writes the edits.
  ///
  /// @param locked selects the tables that the transaction has locked against readers
  public void write(ReadsAndWrites transaction, int clusterVersion, IntPredicate locked) {
    new CatalogWriter(transaction, clusterVersion)
        .write(stored(base), stored(snapshot()), state.shared(), affected(), locked);
  }

  private static CatalogSnapshot stored(CatalogSnapshot catalog) {
    return catalog.whole().with(List.of(), Lists.map(catalog.temporary(), Descriptor::id));
  }

  /// @throws io.halcyon.sql.error.SqlError 3B001 if the transaction has no savepoint with this name
  public void requireSavepoint(String name) {
    savepoints.require(name);
  }
}
