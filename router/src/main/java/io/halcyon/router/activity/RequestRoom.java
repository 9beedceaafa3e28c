package io.halcyon.router.activity;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.rpc.room.Room;
import io.halcyon.rpc.room.Share;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.memory.PreparedMemory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The room that a session's request holds for its large messages and pages: as much as the largest
/// of them, from when it comes until the request is answered
/// (docs/internals/admission-control.md#large-messages).
///
/// Owned by the session's thread; {@link #share} for any.
public final class RequestRoom {
  /// Bytes of one message of a client, at most: what is made of it must fit the heap beside others.
  private static final long MESSAGE_BYTES_MAX = ValueLimit.BYTES_MAX / 2;

  /// More copies are made of a statement than of a page.
  private static final int MESSAGE_WEIGHT = 2;

  /// No text of so few characters makes much.
  private static final int SHORT_CHARS = 400;

  private final Room room;
  private final PhysicalClock clock;
  private volatile Share share;

  RequestRoom(Room room, PhysicalClock clock) {
    this.room = room;
    this.clock = clock;
    this.share = room.share();
  }

  /// Returns the share of the request under way.
  public Share share() {
    return share;
  }

  /// A request begins that has a share already.
  public void adopt(Share held) {
    if (share.isAwaited()) {
      held.awaited();
    }
    share.close();
    share = held;
  }

  /// The request is answered; its transaction keeps its locks.
  void giveBack() {
    adopt(room.share());
  }

  /// The request is answered, and no transaction is under way.
  void giveBackAll() {
    share.close();
    share = room.share();
  }

  /// Waits for room for a message of the client.
  ///
  /// @throws SqlError 53200 if there never will be any, or was none for a minute; 57014 if the
  ///   request is cancelled
  public void awaitMessage(long bytes) {
    if (bytes > MESSAGE_BYTES_MAX) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for a client message")
          .withDetail(
              "The message has %d bytes; the limit is %d.".formatted(bytes, MESSAGE_BYTES_MAX))
          .withHint(
              "Send smaller messages, or increase the router's heap: a message may use one "
                  + "sixteenth of it.");
    }
    await(MESSAGE_WEIGHT * bytes);
  }

  /// The same for what parsing makes of a text.
  public void awaitParsing(String sql) {
    if (sql.length() > SHORT_CHARS) {
      // The room is of bytes that are copied; those of trees are not.
      await(Math.max(PreparedMemory.estimate(sql) / 2, (long) MESSAGE_WEIGHT * sql.length()));
    }
  }

  private void await(long bytes) {
    if (bytes <= Room.SMALL_BYTES) {
      return;
    }
    share.reuse();
    if (share.take(bytes)) {
      return;
    }
    CompletableFuture<Optional<SqlError>> refusal = new CompletableFuture<>();
    share.await(
        bytes,
        clock.monotonicNanos() + Room.PATIENCE.toNanos(),
        () -> refusal.complete(Optional.empty()),
        () -> refusal.complete(Optional.of(full())));
    Optional<SqlError> refused =
        OpenSession.awaiting(
            refusal::join, () -> refusal.complete(Optional.of(SqlError.cancelled())));
    if (refused.isPresent()) {
      giveBack();
      throw refused.get();
    }
  }

  /// Returns the error of a request that gets no room.
  public static SqlError full() {
    return new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for large statements at this router")
        .withHint("Send fewer large statements concurrently, or increase the router's heap.");
  }
}
