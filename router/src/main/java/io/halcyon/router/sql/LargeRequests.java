package io.halcyon.router.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.router.activity.RequestRoom;
import io.halcyon.rpc.room.Room;
import io.halcyon.rpc.room.Share;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/// The room for the large statements of a session that have come and have yet to be run. gRPC hands
/// them over whole, so that they cannot wait for room outside: without any they are dropped, and
/// fail in their turn. Thread-safe.
final class LargeRequests {
  /// @param share null if it was dropped
  private record Large(int bytes, @Nullable Share share) {}

  private final Room room;

  @GuardedBy("this")
  private final IdentityHashMap<SqlRequest, Large> queued = new IdentityHashMap<>(0);

  @GuardedBy("this")
  private boolean closed;

  LargeRequests(Room room) {
    this.room = room;
  }

  /// Returns what is to be queued of a request.
  synchronized SqlRequest admit(SqlRequest request) {
    int bytes = request.hasExecute() || request.hasDescribe() ? request.getSerializedSize() : 0;
    if (bytes <= Room.SMALL_BYTES || closed) {
      return request;
    }
    Share share = room.share();
    if (share.offer(bytes)) {
      queued.put(request, new Large(bytes, share));
      return request;
    }
    SqlRequest rest = request.toBuilder().setExecute(SqlExecute.getDefaultInstance()).build();
    queued.put(rest, new Large(bytes, null));
    return rest;
  }

  /// It is a request's turn. May wait.
  ///
  /// @throws io.halcyon.sql.error.SqlError if it has no room
  void begin(SqlRequest request, RequestRoom ofSession) {
    Large large;
    synchronized (this) {
      large = queued.remove(request);
    }
    if (large == null) {
      return;
    }
    if (large.share == null) {
      throw RequestRoom.full();
    }
    ofSession.adopt(large.share);
    ofSession.awaitMessage(large.bytes);
  }

  /// Nothing is run any more.
  synchronized void close() {
    closed = true;
    for (Large large : queued.values()) {
      if (large.share != null) {
        large.share.close();
      }
    }
    queued.clear();
  }
}
