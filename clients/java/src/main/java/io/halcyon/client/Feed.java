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

/// A change feed: delivers every change to a set of tables or keys once, in commit order.
///
/// If its stream breaks or makes no progress, the feed resumes after the last batch, on another
/// router if necessary. To resume in another process without gaps or duplicates, store each batch's
/// position atomically with the results of processing the batch.
///
/// Only one thread may call {@link #next} and {@link #poll}. Interrupting that thread while it
/// waits closes the feed. Any thread may call {@link #close}.
public final class Feed implements AutoCloseable {
  private static final Duration FOREVER = Duration.ofDays(365);
  // One page of the initial scan can take a long time.
  private static final Duration SILENCE_MARGIN = Duration.ofSeconds(30);
  private static final int SILENT_INTERVALS = 3;

  private final FeedSpec spec;
  private final ReconnectingStream<FollowResponse> stream;
  private final Session session;
  private volatile String position;
  private volatile long openedAt;

  /// The parts received so far of an event that is too large for one message.
  private ByteString begun = ByteString.EMPTY;

  Feed(Session session, FeedSpec spec) {
    this.session = session;
    this.spec = spec;
    this.position = spec.position();
    spec.tables().forEach(Text::wellFormed);
    Duration silence = spec.progress().multipliedBy(SILENT_INTERVALS).plus(SILENCE_MARGIN);
    this.stream =
        new ReconnectingStream<>(
            session,
            spec.progress(),
            silence,
            (streams, router) -> streams.open(router, request()),
            response -> response.hasPart() || !response.getPosition().equals(position));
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

  /// Opens the stream, and waits up to `timeout` until its start is fixed.
  void open(Duration timeout) {
    if (position.isEmpty() && spec.after().packed() <= 0) {
      stream.openAndAwaitStart(timeout);
    } else {
      stream.open(timeout);
    }
  }

  /// Returns the position after the last batch. A new feed of the same tables and keys can resume
  /// from it. Before the first batch, this is the position of the {@link FeedSpec}, which may be
  /// empty.
  public String position() {
    return position;
  }

  /// Returns a timestamp at or above every commit that preceded the opening of the feed. The feed
  /// has caught up once a batch's resolved timestamp reaches it. Empty before the first batch, and
  /// if the router's version does not report it.
  public Optional<HlcTimestamp> openedAt() {
    return openedAt == 0 ? Optional.empty() : Optional.of(ResponseDecoders.timestamp(openedAt));
  }

  /// Waits for the next batch.
  ///
  /// @return empty if the feed is closed or has ended
  /// @throws HalcyonException if the feed cannot continue: `OutOfRange` if the history after its
  ///   position is no longer available, `Denied` if the role may not read the tables or keys
  public Optional<FeedBatch> next() {
    return poll(FOREVER);
  }

  /// Waits up to `timeout` for the next batch.
  ///
  /// @return empty if the wait timed out, or if the feed is closed or has ended
  /// @throws HalcyonException as for {@link #next}
  public Optional<FeedBatch> poll(Duration timeout) {
    FollowResponse response = nextWhole(timeout);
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
            resolved == 0 ? Optional.empty() : Optional.of(ResponseDecoders.timestamp(resolved)),
            response.getPosition(),
            response.getEnded()));
  }

  /// Returns the next message that has a position. An event that arrived in parts is reassembled
  /// and appended to the message's events.
  private @Nullable FollowResponse nextWhole(Duration timeout) {
    long until = session.nowNanos() + timeout.toNanos();
    FollowResponse response = stream.poll(timeout);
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
    HlcTimestamp timestamp = ResponseDecoders.timestamp(event.getTimestamp());
    return new FeedEvent(
        operation,
        timestamp,
        event.getTable(),
        event.getKey().toByteArray(),
        event.hasAfter() ? event.getAfter().toByteArray() : null,
        event.hasBefore() ? event.getBefore().toByteArray() : null);
  }

  /// Returns whether the feed has ended or failed, or it or its client was closed.
  public boolean isClosed() {
    return stream.isClosed();
  }

  /// Closes the feed. A blocked {@link #next} returns empty. Idempotent.
  @Override
  public void close() {
    stream.close();
  }
}
