package io.halcyon.router.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.proto.v1.SqlResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Packs consecutive responses of a SQL session into one message, because a message costs both
/// sides far more than its bytes do. A short statement is then answered with one message.
///
/// It holds a response until one follows that the client must act on, the message is full, or the
/// [Timer] fires. Thread-safe; never blocks.
final class ResponsePacker {
  /// The session waits for the event loop after each large message, so one takes several batches of
  /// rows. They need no reservation: a stalled call's are sent by the timer, and reserved then.
  static final int HELD_BYTES_MAX = 128 << 10;

  private final Consumer<SqlResponse> transport;
  private final Consumer<Runnable> soon;

  @GuardedBy("this")
  private final List<SqlResponse> held = new ArrayList<>();

  @GuardedBy("this")
  private int heldBytes;

  @GuardedBy("this")
  private boolean timed;

  /// @param soon runs a task after the longest time for which a response may be held
  ResponsePacker(Consumer<SqlResponse> transport, Consumer<Runnable> soon) {
    this.transport = transport;
    this.soon = soon;
  }

  synchronized void add(SqlResponse response) {
    int bytes = response.getSerializedSize();
    if (heldBytes + bytes > HELD_BYTES_MAX) {
      flush();
    }
    held.add(response);
    heldBytes += bytes;
    if (heldBytes > HELD_BYTES_MAX || isAwaited(response)) {
      flush();
    } else if (!timed) {
      timed = true;
      soon.accept(this::onTimer);
    }
  }

  private static boolean isAwaited(SqlResponse response) {
    return switch (response.getKindCase()) {
      case END, MAY_WRITE, COPY_IN, NOTIFICATION, KIND_NOT_SET -> true;
      case SETTING, DESCRIPTION, COLUMNS, ROWS, DONE, NOTICE, COPY_OUT -> false;
    };
  }

  private synchronized void onTimer() {
    timed = false;
    flush();
  }

  synchronized void flush() {
    if (held.isEmpty()) {
      return;
    }
    SqlResponse last = held.removeLast();
    SqlResponse message = held.isEmpty() ? last : last.toBuilder().addAllEarlier(held).build();
    held.clear();
    heldBytes = 0;
    transport.accept(message);
  }

  /// One timer for all packers of a router: a timer for each statement would cost as much as the
  /// packing saves. Thread-safe.
  static final class Timer implements Consumer<Runnable> {
    private static final long DELAY_MILLIS = 20;

    private final ScheduledExecutorService loop;

    /// At most one task for each packer.
    @GuardedBy("this")
    private List<Runnable> due = new ArrayList<>();

    Timer(ScheduledExecutorService loop) {
      this.loop = loop;
    }

    @Override
    public synchronized void accept(Runnable task) {
      if (due.isEmpty()) {
        var _ =
            loop.schedule(() -> take().forEach(Runnable::run), DELAY_MILLIS, TimeUnit.MILLISECONDS);
      }
      due.add(task);
    }

    private synchronized List<Runnable> take() {
      List<Runnable> taken = due;
      due = new ArrayList<>();
      return taken;
    }
  }
}
