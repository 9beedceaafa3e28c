package io.halcyon.sql.catalog;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The set that corresponds to {@link IdMap}. Immutable.
public final class IdSet extends AbstractSet<Integer> {
  public static final IdSet EMPTY = new IdSet(IdMap.empty());

  private final IdMap<Boolean> members;

  private IdSet(IdMap<Boolean> members) {
    this.members = members;
  }

  /// Returns `ids` itself if it already is an `IdSet`.
  static IdSet copyOf(Set<Integer> ids) {
    return ids instanceof IdSet same ? same : EMPTY.with(ids, true);
  }

  /// @param present whether the ids are added or removed
  public IdSet with(Collection<Integer> ids, boolean present) {
    IdMap<Boolean> changed = members;
    for (int id : ids) {
      changed = changed.with(id, present ? true : null);
    }
    return new IdSet(changed);
  }

  /// Returns the symmetric difference of two sets.
  List<Integer> diff(IdSet other) {
    return members.diff(other.members);
  }

  @Override
  public boolean contains(@Nullable Object id) {
    return members.containsKey(id);
  }

  @Override
  public Iterator<Integer> iterator() {
    return members.keySet().iterator();
  }

  @Override
  public int size() {
    return members.size();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof IdSet set ? members.equals(set.members) : super.equals(other);
  }

  @Override
  public int hashCode() {
    return members.keySet().hashCode();
  }
}
