package io.halcyon.sql.catalog.store;

import io.halcyon.sql.catalog.SequenceDescriptor;
import java.util.ArrayList;
import java.util.List;

/// The last value that a job has drawn from a sequence, which becomes its submitter's `currval`.
///
/// @param sequence the sequence's id. One that the job creates has another id when it commits
/// @param position the sequence's {@linkplain SequenceDescriptor#positionKey position key}, which
///   is the same in every run of the statement
public record DrawnValue(int sequence, int position, long value) {
  /// Returns the last value of each sequence, in the order of the draws.
  public static List<DrawnValue> latest(List<DrawnValue> earlier, List<DrawnValue> later) {
    List<DrawnValue> all = new ArrayList<>(earlier);
    for (DrawnValue drawn : later) {
      all.removeIf(each -> each.position == drawn.position);
      all.add(drawn);
    }
    return List.copyOf(all);
  }
}
