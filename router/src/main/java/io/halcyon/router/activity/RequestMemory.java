package io.halcyon.router.activity;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.statement.CurrentTenant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The memory that a session's current request reserves for large messages and pages. It reserves
/// the size of the largest one, from its arrival until the response
/// (docs/internals/admission-control.md#large-messages).
///
/// Owned by the session's thread; any thread may call {@link #reservation}.
public final class RequestMemory {
  /// Maximum size of one client message. The objects built from it must fit in the heap beside
  /// other requests.
  private static final long MESSAGE_BYTES_MAX = ValueLimit.BYTES_MAX / 2;

  /// A statement is copied more often than a page.
  private static final int MESSAGE_WEIGHT = 2;

  /// Parsing a text this short needs little memory.
  private static final int SHORT_CHARS = 400;

  private final MessageMemoryPool pool;
  private final PhysicalClock clock;
  private volatile MessageReservation reservation;

  RequestMemory(MessageMemoryPool pool, PhysicalClock clock) {
    this.pool = pool;
    this.clock = clock;
    this.reservation = pool.newReservation(CurrentTenant.get());
  }

  /// Returns the reservation of the current request.
  public MessageReservation reservation() {
    return reservation;
  }

  /// Starts a request that already has a reservation.
  public void adopt(MessageReservation held) {
    if (reservation.isAwaited()) {
      held.markAwaited();
    }
    reservation.close();
    reservation = held;
  }

  /// Releases the request's memory, while its transaction still holds its locks.
  void release() {
    adopt(pool.newReservation(CurrentTenant.get()));
  }

  /// Releases the request's memory when no transaction is in progress.
  void releaseAll() {
    reservation.close();
    reservation = pool.newReservation(CurrentTenant.get());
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
    if (bytes <= MessageMemoryPool.SMALL_BYTES) {
      return;
    }
    reservation.markUnused();
    if (reservation.tryReserve(bytes)) {
      return;
    }
    CompletableFuture<Optional<SqlError>> refusal = new CompletableFuture<>();
    reservation.reserveAsync(
        bytes,
        clock.monotonicNanos() + MessageMemoryPool.DEFAULT_TIMEOUT.toNanos(),
        () -> refusal.complete(Optional.empty()),
        () -> refusal.complete(Optional.of(outOfMemory())));
    Optional<SqlError> refused =
        OpenSession.awaitCancellable(
            refusal::join, () -> refusal.complete(Optional.of(SqlError.cancelled())));
    if (refused.isPresent()) {
      release();
      throw refused.get();
    }
  }

  /// Returns the error for a request that cannot reserve memory.
  public static SqlError outOfMemory() {
    return new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for large statements at this router")
        .withHint("Send fewer large statements concurrently, or increase the router's heap.");
  }
}
