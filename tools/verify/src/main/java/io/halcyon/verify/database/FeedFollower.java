package io.halcyon.verify.database;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Follows keys, or the rows that represent them, through a change feed.
final class FeedFollower implements Follower {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PROGRESS = Duration.ofMillis(100);

  private static final ObjectMapper JSON = new ObjectMapper();

  private final HalcyonClient client;
  private final Function<FeedEvent, Optional<Change>> meaning;
  private final String marker;
  private final Feed feed;
  private final List<Change> told = new ArrayList<>();
  private HlcTimestamp resolved = HlcTimestamp.ZERO;
  private HlcTimestamp last = HlcTimestamp.ZERO;

  private FeedFollower(
      HalcyonClient client,
      String prefix,
      FeedSpec spec,
      Function<FeedEvent, Optional<Change>> meaning) {
    this.client = client;
    this.meaning = meaning;
    this.marker = prefix + "follower";
    this.feed = client.feed(spec.withInitialScan().withBefore().progress(PROGRESS));
  }

  /// @param prefix the prefix of all keys, which is stripped from the reported keys
  /// @param under the prefix of the followed keys, after `prefix`
  static Follower ofKeys(HalcyonClient client, String prefix, String under) {
    return new FeedFollower(
        client, prefix, FeedSpec.keys(prefix + under), event -> Optional.of(pair(event, prefix)));
  }

  /// Follows the rows of the {@link SqlPairs} tables whose keys begin with `under`.
  static Follower ofRows(HalcyonClient client, String prefix, SqlSchema schema, String under) {
    FeedSpec tables = FeedSpec.tables(schema.pairTables().toArray(String[]::new));
    return new FeedFollower(
        client,
        prefix,
        tables,
        event -> Optional.of(row(event)).filter(row -> row.key().startsWith(under)));
  }

  private static Change pair(FeedEvent event, String prefix) {
    return new Change(
        event.keyText().substring(prefix.length()),
        event.beforeText().orElse(null),
        event.afterText().orElse(null));
  }

  private static Change row(FeedEvent event) {
    return new Change(
        column(event.keyText(), "k"),
        event.beforeText().map(row -> column(row, "v")).orElse(null),
        event.afterText().map(row -> column(row, "v")).orElse(null));
  }

  static String column(String row, String name) {
    try {
      return JSON.readTree(row).path(name).asText();
    } catch (JsonProcessingException e) {
      throw new WrongAnswerException("the feed told a row that is no JSON: " + e.getMessage());
    }
  }

  @Override
  public List<Change> changes() {
    HlcTimestamp now = client.put(marker, "here");
    int idle = 0;
    while (resolved.compareTo(now) < 0) {
      HlcTimestamp before = resolved;
      FeedBatch batch =
          feed.poll(TIMEOUT)
              .orElseThrow(
                  () -> new HalcyonException(new Failure.DeadlineExceeded("the feed is silent")));
      batch.events().forEach(this::take);
      batch.resolved().ifPresent(this::resolve);
      idle = batch.events().isEmpty() && resolved.equals(before) ? idle + 1 : 0;
      if (idle > TIMEOUT.dividedBy(PROGRESS)) {
        throw new HalcyonException(
            new Failure.DeadlineExceeded("the feed stands still at " + resolved));
      }
    }
    List<Change> changes = List.copyOf(told);
    told.clear();
    return changes;
  }

  private void take(FeedEvent event) {
    if (event.timestamp().compareTo(last) < 0 || event.timestamp().compareTo(resolved) <= 0) {
      throw new WrongAnswerException(
          "the feed told a change of %s at %s after one at %s, with all resolved up to %s"
              .formatted(event.keyText(), event.timestamp(), last, resolved));
    }
    last = event.timestamp();
    meaning.apply(event).ifPresent(told::add);
  }

  private void resolve(HlcTimestamp at) {
    if (at.compareTo(resolved) < 0 || at.compareTo(last) < 0) {
      throw new WrongAnswerException(
          "the feed resolved %s after %s and a change at %s".formatted(at, resolved, last));
    }
    resolved = at;
  }

  @Override
  public void close() {
    feed.close();
  }
}
