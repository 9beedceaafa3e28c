package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.watch.Cursor;
import io.halcyon.router.watch.Watch;
import io.halcyon.router.watch.WatchTarget;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.statement.CurrentTenant;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the changes of some key prefixes in the order of timestamp and key, with the values that
/// they replace. It buffers a bounded amount, and continues after any pause of its caller. Owned by
/// one thread.
public final class KeyChanges implements AutoCloseable {
  private record Stream(Watch watch, ChangefeedQueue queue) {}

  private final Watches watches;
  private final int progressMillis;
  private final MessageReservation reservation;
  private List<ByteString> prefixes = List.of();
  private Cursor cursor = Cursor.after(0);
  private @Nullable Stream stream;

  /// @param progressMillis how often the resolved timestamp is reported when nothing changes
  public KeyChanges(Watches watches, int progressMillis) {
    this.watches = watches;
    this.progressMillis = progressMillis;
    this.reservation = watches.pool().newReservation(CurrentTenant.get());
  }

  /// Continues with other prefixes, after a cursor. It may be called by the consumer of {@link
  /// #poll}.
  public void follow(List<byte[]> wanted, Cursor after) {
    stop();
    prefixes = Lists.map(wanted, ByteString::copyFrom);
    cursor = after;
  }

  /// Passes the next message to a consumer, if one arrives in time.
  ///
  /// @throws HalcyonException if the changes cannot be read; with `OutOfRange` if they have been
  ///   garbage collected
  public void poll(Duration timeout, Consumer<WatchResponse> consumer) {
    Stream current = stream == null ? open() : stream;
    WatchResponse message = current.queue().poll(timeout);
    if (message != null) {
      consumer.accept(message);
      if (current.equals(stream)) {
        current.queue().release(message);
        current.watch().wake();
      }
    }
  }

  private Stream open() {
    ChangefeedQueue queue = new ChangefeedQueue(reservation, Purpose.SQL);
    Stream opened =
        new Stream(watches.open(WatchTarget.feed(prefixes, cursor, progressMillis), queue), queue);
    stream = opened;
    opened.watch().start();
    return opened;
  }

  private void stop() {
    Stream current = stream;
    stream = null;
    if (current != null) {
      current.queue().close();
      current.watch().cancel();
    }
  }

  @Override
  public void close() {
    stop();
    reservation.close();
  }
}
