package io.halcyon.raftstorage.engine;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.move.CopyBounds;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.engine.move.TokenRecords;
import io.halcyon.raftstorage.engine.move.TokenWriteTracker;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreGate;
import io.halcyon.raftstorage.engine.write.StoreWriter;

/// The operations of a store that a token move needs. Threads and failures are as for {@link
/// ShardStore}.
public final class StoreMoves {
  private final Database database;
  private final StoreGate gate;
  private final StoreWriter writer;
  private final TokenRecords byToken;

  StoreMoves(Database database, StoreWriter writer) {
    this.database = database;
    this.gate = database.gate();
    this.writer = writer;
    this.byToken = new TokenRecords(database);
  }

  /// Starts tracking every write to some tokens, and replaces any previous tracker. {@link
  /// #copyPage} finds the records that were written earlier.
  public TokenWriteTracker startTracking(TokenSet tokens) {
    TokenWriteTracker tracker = new TokenWriteTracker(tokens);
    writer.startTracking(tracker);
    // Take the bounds after tracking has started, so that every record outside them is tracked.
    tracker.initialBounds(
        gate.call(() -> CopyBounds.of(database, writer.watermarks().maxTimestamp())));
    return tracker;
  }

  /// Stops the tracking that {@link #startTracking} started.
  public void stopTracking(TokenWriteTracker tracker) {
    writer.stopTracking(tracker);
  }

  /// Returns a page of the raw records of some tokens, as effects that write them to another store
  /// or remove them from this one.
  ///
  /// @param cursor where the previous page ended; empty for the first
  /// @param removing whether the effects remove the records
  public RecordPage records(TokenSet tokens, byte[] cursor, int limitBytes, boolean removing) {
    return gate.call(() -> byToken.page(tokens, CopyBounds.NONE, cursor, limitBytes, removing));
  }

  /// Returns a page of the raw records of the tracked tokens. Omits most records written since
  /// tracking started.
  public RecordPage copyPage(TokenWriteTracker tracker, byte[] cursor, int limitBytes) {
    return gate.call(
        () -> byToken.page(tracker.tokens(), tracker.initialBounds(), cursor, limitBytes, false));
  }

  /// Dequeues records from the tracker, and returns their current values.
  public RecordPage records(TokenWriteTracker tracker, int limitBytes) {
    return gate.call(() -> byToken.touched(tracker, limitBytes));
  }
}
