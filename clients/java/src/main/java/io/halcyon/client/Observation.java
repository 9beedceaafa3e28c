package io.halcyon.client;

import io.halcyon.proto.v1.LockHolder;
import io.halcyon.proto.v1.ObserveRequest;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A watch on a lock: delivers the current holder, and then each change of holder or value. If its
/// stream breaks, the observation resumes on another router. Of the changes during the
/// interruption, it delivers only the latest.
///
/// Only one thread may call [#poll]. Any thread may call [#close].
public final class Observation implements AutoCloseable {
  private static final Duration SILENCE = Duration.ofSeconds(8);

  /// The new state of the lock.
  ///
  /// @param holder empty if the lock is free
  public record Change(Optional<Holder> holder) {}

  private final Session session;
  private final String name;
  private final ReconnectingStream<LockHolder> stream;
  private @Nullable LockHolder last;

  private Observation(Session session, String name) {
    this.session = session;
    this.name = name;
    ObserveRequest request =
        ObserveRequest.newBuilder().setName(Text.byteString(name)).setHeartbeats(true).build();
    // A heartbeat has no timestamp. A router that has lost the lock's shard ends the stream itself.
    this.stream =
        new ReconnectingStream<>(
            session,
            SILENCE.dividedBy(4),
            SILENCE,
            (streams, router) -> streams.open(router, request),
            message -> true);
  }

  static Observation open(Session session, String name, Duration timeout) {
    Observation observation = new Observation(session, name);
    observation.stream.openAndAwaitStart(timeout);
    return observation;
  }

  /// Waits up to `timeout` for the next change.
  ///
  /// @return empty if the wait timed out or the observation is closed
  /// @throws HalcyonException if the observation cannot continue
  public Optional<Change> poll(Duration timeout) {
    long until = session.nowNanos() + timeout.toNanos();
    while (true) {
      LockHolder message = stream.poll(Duration.ofNanos(until - session.nowNanos()));
      if (message == null) {
        return Optional.empty();
      }
      if (!message.equals(last)) {
        last = message;
        return Optional.of(new Change(Locks.holder(name, message)));
      }
    }
  }

  /// Returns whether the observation has failed, or it or its client was closed.
  public boolean isClosed() {
    return stream.isClosed();
  }

  @Override
  public void close() {
    stream.close();
  }
}
