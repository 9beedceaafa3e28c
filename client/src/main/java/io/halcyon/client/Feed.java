package io.halcyon.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.EventPart;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.proto.v1.FollowResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Every change of tables or keys, once, in the order of commits.
///
/// When its stream breaks, it goes on by itself, on another router if need be, right behind the
/// last batch. Whoever keeps a batch's position together with what he has made of the batch can go
/// on in another process, without loss or double.
///
/// {@link #next} and {@link #poll} are for one thread; {@link #close} for any.
public final class Feed implements AutoCloseable {
  private static final Duration FOREVER = Duration.ofDays(365);
  // A page of the initial scan may take its time.
  private static final Duration SILENCE_MARGIN = Duration.ofSeconds(30);
  private static final int SILENT_INTERVALS = 3;

  private final FeedSpec spec;
  private final LastingStream<FollowResponse> stream;
  private final Session session;
  private volatile String position;
  private volatile long openedAt;

  /// What has come of an event that is too large for one message.
  private ByteString begun = ByteString.EMPTY;

  Feed(Session session, FeedSpec spec) {
    this.session = session;
    this.spec = spec;
    this.position = spec.position();
    spec.tables().forEach(Text::wellFormed);
    Duration silence = spec.progress().multipliedBy(SILENT_INTERVALS).plus(SILENCE_MARGIN);
    this.stream =
        new LastingStream<>(session, silence, router -> session.watches().open(router, request()));
  }

  private FollowRequest request() {
    FollowRequest.Builder request =
        FollowRequest.newBuilder()
            .addAllTables(spec.tables())
            .setInitialScan(spec.initialScan())
            .setBefore(spec.before())
            .setInParts(true)
            .setProgressMillis((int) spec.progress().toMillis());
    spec.keyPrefixes().forEach(prefix -> request.addKeyPrefixes(ByteString.copyFrom(prefix)));
    if (!position.isEmpty()) {
      request.setPosition(position);
    } else if (spec.after().packed() > 0) {
      request.setAfterTimestamp(spec.after().packed());
    }
    return request.build();
  }

  void open() {
    stream.open();
  }

  /// Returns where another feed of the same goes on behind the last batch; empty before the first.
  public String position() {
    return position;
  }

  /// Returns a timestamp at or above everything that was committed when the feed was opened: with a
  /// batch that is resolved up to there it has caught up. Empty before the first batch, and from
  /// routers that are too old to tell.
  public Optional<HlcTimestamp> openedAt() {
    return openedAt == 0 ? Optional.empty() : Optional.of(Answers.timestamp(openedAt));
  }

  /// Waits for the next batch.
  ///
  /// @return empty when the feed has been closed, or has ended
  /// @throws HalcyonException if it cannot go on: with `OutOfRange` if what has changed since its
  ///   position is no longer known, with `Invalid` if it may not read what it follows
  public Optional<FeedBatch> next() {
    return poll(FOREVER);
  }

  /// Waits for the next batch, but not longer than `patience`.
  ///
  /// @return empty when none came in time, or the feed has been closed or has ended
  /// @throws HalcyonException as {@link #next}
  public Optional<FeedBatch> poll(Duration patience) {
    FollowResponse response = nextWhole(patience);
    if (response == null) {
      return Optional.empty();
    }
    position = response.getPosition();
    if (response.getEnded()) {
      close();
    }
    List<FeedEvent> events = response.getEventsList().stream().map(Feed::event).toList();
    if (openedAt == 0) {
      openedAt = response.getOpenedTimestamp();
    }
    long resolved = response.getResolvedTimestamp();
    return Optional.of(
        new FeedBatch(
            events,
            resolved == 0 ? Optional.empty() : Optional.of(Answers.timestamp(resolved)),
            response.getPosition(),
            response.getEnded()));
  }

  /// Returns the next message that has a position, with an event that came in parts as its last.
  private @Nullable FollowResponse nextWhole(Duration patience) {
    long until = session.nowNanos() + patience.toNanos();
    FollowResponse response = stream.poll(patience);
    while (response != null && response.hasPart()) {
      EventPart part = response.getPart();
      begun = part.getOffset() == 0 ? part.getData() : begun.concat(part.getData());
      if (part.getLast()) {
        return response.toBuilder().clearPart().addEvents(completed()).build();
      }
      response = stream.poll(Duration.ofNanos(until - session.nowNanos()));
    }
    return response;
  }

  private io.halcyon.proto.v1.FeedEvent completed() {
    try {
      return io.halcyon.proto.v1.FeedEvent.parseFrom(begun);
    } catch (InvalidProtocolBufferException e) {
      throw new HalcyonException(new Failure.Internal("the parts of a feed's event do not fit"), e);
    } finally {
      begun = ByteString.EMPTY;
    }
  }

  private static FeedEvent event(io.halcyon.proto.v1.FeedEvent event) {
    FeedEvent.Operation operation =
        switch (event.getOperation()) {
          case READ -> FeedEvent.Operation.READ;
          case INSERT -> FeedEvent.Operation.INSERT;
          case UPDATE -> FeedEvent.Operation.UPDATE;
          case DELETE -> FeedEvent.Operation.DELETE;
          case TRUNCATE -> FeedEvent.Operation.TRUNCATE;
          case ALTER -> FeedEvent.Operation.ALTER;
          case DROP -> FeedEvent.Operation.DROP;
          case OPERATION_UNSPECIFIED, UNRECOGNIZED ->
              throw new HalcyonException(
                  new Failure.Internal("a feed's event of unknown kind: newer server?"));
        };
    HlcTimestamp timestamp = Answers.timestamp(event.getTimestamp());
    return new FeedEvent(
        operation,
        timestamp,
        event.getTable(),
        event.getKey().toByteArray(),
        event.hasAfter() ? event.getAfter().toByteArray() : null,
        event.hasBefore() ? event.getBefore().toByteArray() : null);
  }

  /// Returns whether it has ended: it or its client was closed, or it has failed.
  public boolean isClosed() {
    return stream.isClosed();
  }

  /// Ends the feed; a waiting {@link #next} returns empty. Any number of times.
  @Override
  public void close() {
    stream.close();
  }
}
