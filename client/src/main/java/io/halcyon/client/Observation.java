package io.halcyon.client;

import io.halcyon.proto.v1.LockHolder;
import io.halcyon.proto.v1.ObserveRequest;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The holder of a lock now, then each change of holder or value. It goes on at another router when
/// its stream breaks; of the changes meanwhile it tells the last.
///
/// [#poll] is for one thread; [#close] for any.
public final class Observation implements AutoCloseable {
  private static final Duration SILENCE = Duration.ofSeconds(8);

  /// @param holder empty if the lock is free
  public record Change(Optional<Holder> holder) {}

  private final Session session;
  private final String name;
  private final LastingStream<LockHolder> stream;
  private @Nullable LockHolder last;

  private Observation(Session session, String name) {
    this.session = session;
    this.name = name;
    ObserveRequest request =
        ObserveRequest.newBuilder().setName(Text.byteString(name)).setHeartbeats(true).build();
    this.stream =
        new LastingStream<>(session, SILENCE, router -> session.watches().open(router, request));
  }

  static Observation open(Session session, String name) {
    Observation observation = new Observation(session, name);
    observation.stream.open();
    return observation;
  }

  /// Waits for the next change.
  ///
  /// @return empty when none came in time, or this has been closed
  /// @throws HalcyonException if the observation cannot go on
  public Optional<Change> poll(Duration patience) {
    long until = session.nowNanos() + patience.toNanos();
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

  /// Returns whether it has ended: it or its client was closed, or it has failed.
  public boolean isClosed() {
    return stream.isClosed();
  }

  @Override
  public void close() {
    stream.close();
  }
}
