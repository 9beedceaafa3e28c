package io.halcyon.txn.participant;

import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.Map;

/// A page of a range in which the intents of ended bulk transactions count as resolved. It is for a
/// reader outside the turn, whose timestamp a participant has admitted earlier.
public final class MergedScan {
  private static final int PAGE_ROWS = 2048;

  /// @param response `Rows`, or `Blocked` by other intents
  /// @param shown the greatest timestamp that it depends on
  public record Page(Response response, long shown) {}

  private final RowReader.Admitted admitted;

  public MergedScan(IntentIndex index, Span span, long readAt) {
    Request.Read read = new Request.Read(null, readAt, List.of(span), PAGE_ROWS, false, List.of());
    Span intents = index.narrow(span, readAt, null);
    admitted =
        new RowReader.Admitted(
            read,
            readAt,
            index.verdicts(List.of(), readAt),
            intents == null ? Map.of() : Map.of(span, intents));
  }

  /// @param snapshot taken after this object was made
  public Page read(ShardState snapshot) {
    RowReader.Result result = new RowReader(snapshot, admitted).read();
    return new Page(result.response(), result.shown());
  }
}
