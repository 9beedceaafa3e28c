package io.halcyon.txn.participant;

import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.Map;

/// Reads a page of a range, treating the intents of ended batched transactions as resolved. It
/// serves a reader outside the participant's step, whose timestamp the participant has already
/// admitted.
public final class MergedScan {
  private static final int PAGE_ROWS = 2048;

  /// @param response `Rows`, or `Blocked` by other intents
  /// @param shown the greatest timestamp that the response depends on
  public record Page(Response response, long shown) {}

  private final RowReader.Admitted admitted;

  public MergedScan(IntentIndex index, Span span, long readAt) {
    Request.Read read = new Request.Read(null, readAt, List.of(span), PAGE_ROWS, false, List.of());
    Span intents = index.narrow(span, readAt, null);
    admitted =
        new RowReader.Admitted(
            read,
            readAt,
            index.pushResults(List.of(), readAt),
            intents == null ? Map.of() : Map.of(span, intents));
  }

  /// @param snapshot must be taken after this object was created
  public Page read(ShardState snapshot) {
    RowReader.Result result = new RowReader(snapshot, admitted).read();
    return new Page(result.response(), result.shown());
  }
}
