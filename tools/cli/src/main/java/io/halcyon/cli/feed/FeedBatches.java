package io.halcyon.cli.feed;

import com.google.protobuf.ByteString;
import io.halcyon.cli.output.Bytes;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.proto.v1.FeedEvent.Operation;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.router.feed.sink.FeedSegmenter;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Passes the batches of the client's feed to a sink, or formats them for people. Stateless.
final class FeedBatches {
  private FeedBatches() {}

  /// Writes until the feed ends or `isOver` accepts a batch.
  ///
  /// @param committed receives the last batch of each portion
  static void deliver(
      Feed feed, FeedSegmenter to, Predicate<FeedBatch> isOver, Consumer<FeedBatch> committed)
      throws IOException {
    for (Optional<FeedBatch> next = feed.next(); next.isPresent(); next = feed.next()) {
      FeedBatch batch = next.get();
      FollowResponse message = message(batch);
      boolean due = to.write(message);
      boolean over = isOver.test(batch);
      if (due || over) {
        var _ = to.commit(message);
        committed.accept(batch);
      }
      if (over) {
        return;
      }
    }
  }

  /// Returns a batch as the router has sent it.
  static FollowResponse message(FeedBatch batch) {
    FollowResponse.Builder message = FollowResponse.newBuilder().setPosition(batch.position());
    batch.resolved().ifPresent(resolved -> message.setResolvedTimestamp(resolved.packed()));
    for (FeedEvent event : batch.events()) {
      var added =
          message
              .addEventsBuilder()
              .setOperation(Operation.valueOf(event.operation().name()))
              .setTimestamp(event.timestamp().packed())
              .setTable(event.table())
              .setKey(ByteString.copyFrom(event.key()));
      Optional.ofNullable(event.after()).map(ByteString::copyFrom).ifPresent(added::setAfter);
      Optional.ofNullable(event.before()).map(ByteString::copyFrom).ifPresent(added::setBefore);
    }
    return message.build();
  }

  static String text(FeedEvent event) {
    StringBuilder line = new StringBuilder();
    line.append(event.timestamp()).append("  ");
    line.append("%-8s".formatted(operation(event)));
    if (event.table().isEmpty()) {
      line.append("  ").append(Bytes.TEXT.show(event.key()));
    } else {
      line.append("  ").append(event.table());
    }
    byte[] after = event.after();
    byte[] before = event.before();
    if (after != null) {
      line.append("  ").append(Bytes.TEXT.show(after));
    } else if (!event.table().isEmpty() && event.key().length > 0) {
      line.append("  ").append(event.keyText());
    }
    if (before != null) {
      line.append("  before: ").append(Bytes.TEXT.show(before));
    }
    return line.toString();
  }

  private static String operation(FeedEvent event) {
    return event.operation().name().toLowerCase(Locale.ROOT);
  }
}
