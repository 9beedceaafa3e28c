package io.halcyon.router.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.router.activity.RequestMemory;
import io.halcyon.rpc.MessageElements;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/// Reserves memory for a session's large statements while they are queued. gRPC delivers a message
/// whole, so it cannot be left unread until memory is free. A statement that gets no memory is
/// dropped, and fails when it reaches the head of the queue. Thread-safe.
final class LargeRequests {
  /// @param reservation null if the statement was dropped
  private record Large(int bytes, @Nullable MessageReservation reservation) {}

  private final MessageMemoryPool pool;

  @GuardedBy("this")
  private final IdentityHashMap<SqlRequest, Large> queued = new IdentityHashMap<>(0);

  @GuardedBy("this")
  private boolean closed;

  LargeRequests(MessageMemoryPool pool) {
    this.pool = pool;
  }

  /// Returns the request to queue: the original, or an empty placeholder if it was dropped.
  synchronized SqlRequest admit(SqlRequest request) {
    int bytes =
        MessageElements.currentBytes()
            + (request.hasExecute() || request.hasDescribe() ? request.getSerializedSize() : 0);
    if (bytes <= MessageMemoryPool.SMALL_BYTES || closed) {
      return request;
    }
    MessageReservation reservation = pool.newReservation();
    if (reservation.tryReserveUnqueued(bytes)) {
      queued.put(request, new Large(bytes, reservation));
      return request;
    }
    SqlRequest rest = request.toBuilder().setExecute(SqlExecute.getDefaultInstance()).build();
    queued.put(rest, new Large(bytes, null));
    return rest;
  }

  /// Transfers a request's reservation to the session when the request starts. May block.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the request has no memory
  void begin(SqlRequest request, RequestMemory ofSession) {
    Large large;
    synchronized (this) {
      large = queued.remove(request);
    }
    if (large == null) {
      return;
    }
    if (large.reservation == null) {
      throw RequestMemory.outOfMemory();
    }
    ofSession.adopt(large.reservation);
    ofSession.awaitMessage(large.bytes);
  }

  /// Releases the reservations of all queued requests.
  synchronized void close() {
    closed = true;
    for (Large large : queued.values()) {
      if (large.reservation != null) {
        large.reservation.close();
      }
    }
    queued.clear();
  }
}
