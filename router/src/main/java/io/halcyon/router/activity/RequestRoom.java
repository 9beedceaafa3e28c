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

/// The memory that a session's current request reserves for large messages and pages. It reserves
/// the size of the largest one, from its arrival until the response
/// (docs/internals/admission-control.md#large-messages).
///
/// Owned by the session's thread; any thread may call {@link #share}.
public final class RequestRoom {
  /// Maximum size of one client message. The objects built from it must fit in the heap beside
  /// other requests.
  private static final long MESSAGE_BYTES_MAX = ValueLimit.BYTES_MAX / 2;

  /// A statement is copied more often than a page.
  private static final int MESSAGE_WEIGHT = 2;

  /// Parsing a text this short needs little memory.
  private static final int SHORT_CHARS = 400;

  private final Room room;
  private final PhysicalClock clock;
  private volatile Share share;

  RequestRoom(Room room, PhysicalClock clock) {
    this.room = room;
    this.clock = clock;
    this.share = room.share();
  }

  /// Returns the reservation of the current request.
  public Share share() {
    return share;
  }

  /// Starts a request that already has a reservation.
  public void adopt(Share held) {
    if (share.isAwaited()) {
      held.awaited();
    }
    share.close();
    share = held;
  }

  /// Releases the request's memory, while its transaction still holds its locks.
  void giveBack() {
    adopt(room.share());
  }

  /// Releases the request's memory when no transaction is in progress.
  void giveBackAll() {
    share.close();
    share = room.share();
  }

  /// Waits until memory is reserved for a client message.
  ///
  /// @throws SqlError 53200 if the message can never fit, or the wait exceeds a minute; 57014 if
  ///   the request is cancelled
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

  /// Like {@link #awaitMessage}, for the memory that parsing a text needs.
  public void awaitParsing(String sql) {
    if (sql.length() > SHORT_CHARS) {
      // The pool is sized for bytes that are copied, and syntax trees are not copied.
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

  /// Returns the error for a request that cannot reserve memory.
  public static SqlError full() {
    return new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for large statements at this router")
        .withHint("Send fewer large statements concurrently, or increase the router's heap.");
  }
}
