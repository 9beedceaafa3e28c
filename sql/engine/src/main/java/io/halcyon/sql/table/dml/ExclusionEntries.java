package io.halcyon.sql.table.dml;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.Exclusion.Operator;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.RangeKeys;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Decodes the keys of an exclusion constraint's index, and tells which of them conflict. Entries
/// that are equal in the `=` parts form a *group* and are adjacent. Immutable.
public final class ExclusionEntries {
  private final EntryLayout layout;
  private final List<Operator> operators;
  private final int equalityParts;

  /// Whether the entries of a group are sorted by the lower bound of their next part.
  private final boolean byStart;

  /// @param group the key prefix that all entries of the group share
  /// @param others the remaining parts: decoded ranges for range operators, and bytes otherwise
  public record Entry(byte[] key, Bytes group, List<Object> others) {

    Range span() {
      return ((Ranges) others.getFirst()).hull();
    }
  }

  /// An entry that is taken or released.
  ///
  /// @param order when, among the other changes
  public record Change(Entry entry, boolean taken, int order) {}

  public ExclusionEntries(EntryLayout layout) {
    this.layout = layout;
    this.operators = Lists.map(layout.index().parts(), IndexDescriptor.Part::operator);
    this.equalityParts = operators.lastIndexOf(Operator.EQUAL) + 1;
    this.byStart =
        equalityParts < operators.size() && operators.get(equalityParts) == Operator.OVERLAPS;
  }

  /// Returns the number of leading `=` parts, which define a group.
  int equalityParts() {
    return equalityParts;
  }

  /// Returns whether the only other part is a range that must not overlap.
  boolean areDisjoint() {
    return byStart
        && equalityParts == operators.size() - 1
        && layout.parts().get(equalityParts).type().kind() == SqlType.Kind.RANGE;
  }

  /// Returns whether an entry can conflict neither with a later one nor with any after that.
  boolean isPassed(Entry earlier, Entry later) {
    return !earlier.group().equals(later.group())
        || (byStart && earlier.span().isBefore(later.span()));
  }

  KeyDecoder decoder(byte[] key) {
    KeyDecoder decoder = new KeyDecoder(key);
    decoder.tablePrefix(layout.index().number());
    return decoder;
  }

  /// Returns null for an entry that cannot conflict, because it has a NULL or an empty range.
  public @Nullable Entry entry(byte[] key) {
    KeyDecoder decoder = decoder(key);
    int groupEnd = decoder.position();
    List<Object> others = new ArrayList<>();
    for (int i = 0; i < operators.size(); i++) {
      KeyPart part = layout.parts().get(i);
      int start = decoder.position();
      Object value = decoder.next(part.keyType(), part.order());
      if (value == null) {
        return null;
      }
      if (i < equalityParts) {
        groupEnd = decoder.position();
      } else if (!operators.get(i).isOfRanges()) {
        others.add(new Bytes(Arrays.copyOfRange(key, start, decoder.position())));
      } else if (((byte[]) value).length == 0) {
        return null;
      } else {
        others.add(RangeKeys.read(part.type(), (byte[]) value));
      }
    }
    return new Entry(key, new Bytes(Arrays.copyOf(key, groupEnd)), others);
  }

  /// Passes each taken entry and each released one that conflicts with it, by a sweep in key order.
  ///
  /// @param goesOn gets the taken and the released entry
  /// @return the taken entry at which the sweep stopped, if it did
  public @Nullable Change sweep(
      List<Change> changes, Runnable onProgress, BiPredicate<Change, Change> goesOn) {
    List<Change> sorted = new ArrayList<>(changes);
    sorted.sort(Comparator.comparing(each -> each.entry().key(), Arrays::compareUnsigned));
    List<Change> taken = new ArrayList<>();
    List<Change> released = new ArrayList<>();
    for (Change next : sorted) {
      onProgress.run();
      List<Change> others = next.taken() ? released : taken;
      others.removeIf(each -> isPassed(each.entry(), next.entry()));
      for (Change other : others) {
        Change taker = next.taken() ? next : other;
        if (areConflicting(other.entry(), next.entry())
            && !goesOn.test(taker, next.taken() ? other : next)) {
          return taker;
        }
      }
      (next.taken() ? taken : released).add(next);
    }
    return null;
  }

  boolean areConflicting(Entry one, Entry other) {
    boolean all = one.group().equals(other.group());
    for (int i = 0; all && i < one.others().size(); i++) {
      Object left = one.others().get(i);
      Object right = other.others().get(i);
      all =
          switch (operators.get(equalityParts + i)) {
            case EQUAL -> left.equals(right);
            case UNEQUAL -> !left.equals(right);
            case OVERLAPS -> ((Ranges) left).overlaps((Ranges) right);
            case ADJACENT -> ((Ranges) left).isAdjacentTo((Ranges) right);
          };
    }
    return all;
  }
}
