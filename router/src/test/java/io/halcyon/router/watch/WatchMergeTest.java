package io.halcyon.router.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchMergeTest {
  private static final int LARGE = 1 << 20;

  private static WatchResponse message(long resolved, long... timestamps) {
    WatchResponse.Builder message = WatchResponse.newBuilder().setResolvedTimestamp(resolved);
    for (long timestamp : timestamps) {
      message.addEvents(
          WatchEvent.newBuilder()
              .setKind(WatchEvent.Kind.PUT)
              .setTimestamp(timestamp)
              .setKey(ByteString.copyFromUtf8("k" + timestamp)));
    }
    return message.build();
  }

  private static WatchResponse next(WatchMerge merge) {
    return Objects.requireNonNull(merge.next(false));
  }

  private static List<Long> timestamps(WatchResponse message) {
    return message.getEventsList().stream().map(WatchEvent::getTimestamp).toList();
  }

  @Test
  void emitsInOrderUpToTheLeastResolvedTimestamp() {
    WatchMerge merge = new WatchMerge(2, Cursor.after(10), LARGE, false);

    merge.add(0, message(30, 12, 25));
    assertThat(merge.next(false)).isNull();
    merge.add(1, message(20, 11, 15));
    WatchResponse first = next(merge);

    assertThat(timestamps(first)).containsExactly(11L, 12L, 15L);
    assertThat(first.getResolvedTimestamp()).isEqualTo(20);
    merge.add(1, message(40));
    assertThat(timestamps(next(merge))).containsExactly(25L);
    assertThat(merge.bufferedBytes()).isZero();
  }

  @Test
  void emitsAllEventsOfOneTimestampInOneMessage() {
    WatchMerge merge = new WatchMerge(2, Cursor.after(1), 1_000, false);
    merge.add(0, message(9, 5, 5, 5, 6));
    merge.add(1, message(9, 5, 7));

    WatchMerge tight = new WatchMerge(2, Cursor.after(1), 1, false);
    tight.add(0, message(9, 5, 5, 5, 6));
    tight.add(1, message(9, 5, 7));

    assertThat(timestamps(next(merge))).containsExactly(5L, 5L, 5L, 5L, 6L, 7L);
    WatchResponse first = next(tight);
    assertThat(timestamps(first)).containsExactly(5L, 5L, 5L, 5L);
    assertThat(first.getResolvedTimestamp()).isEqualTo(5);
    assertThat(timestamps(next(tight))).containsExactly(6L);
    assertThat(next(tight).getResolvedTimestamp()).isEqualTo(9);
  }

  @Test
  void forgetsOnReopeningWhatComesAgain() {
    WatchMerge merge = new WatchMerge(1, Cursor.after(1), LARGE, false);
    merge.add(0, message(5, 3, 7, 8));

    assertThat(merge.reopen(0)).isEqualTo(5);
    merge.add(0, message(9, 7, 8, 9));

    assertThat(timestamps(next(merge))).containsExactly(3L, 7L, 8L, 9L);
  }

  @Test
  void dropsDuplicatesOfWhatIsResolved() {
    WatchMerge merge = new WatchMerge(1, Cursor.after(1), LARGE, false);
    merge.add(0, message(5, 3));
    merge.add(0, message(6, 3, 5, 6));

    assertThat(timestamps(next(merge))).containsExactly(3L, 6L);
  }

  @Test
  void refusesALaneThatGoesBack() {
    WatchMerge merge = new WatchMerge(1, Cursor.after(1), LARGE, false);

    assertThat(merge.add(0, message(2, 7, 6))).isFalse();
  }

  @Test
  void aWatchFromNowBeginsWhereEveryLaneIsComplete() {
    WatchMerge merge = new WatchMerge(2, Cursor.after(0), LARGE, false);

    merge.add(0, message(10, 8));
    assertThat(merge.next(true)).isNull();
    merge.add(1, message(20, 15, 25));
    assertThat(merge.next(true)).isNull();
    merge.add(0, message(30, 19, 22));
    WatchResponse first = Objects.requireNonNull(merge.next(true));

    assertThat(timestamps(first)).isEmpty();
    assertThat(first.getResolvedTimestamp()).isEqualTo(20);
    merge.add(1, message(30));
    assertThat(timestamps(next(merge))).containsExactly(22L, 25L);
  }

  @Test
  void reportsProgressWhenAsked() {
    WatchMerge merge = new WatchMerge(1, Cursor.after(4), LARGE, false);
    merge.add(0, message(9));

    assertThat(merge.next(false)).isNull();
    assertThat(Objects.requireNonNull(merge.next(true)).getResolvedTimestamp()).isEqualTo(9);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMessageVisitsFewOfManyLanes(boolean inParts) {
    int lanes = 1_024;
    int messages = 3 * lanes;
    WatchMerge merge = new WatchMerge(lanes, Cursor.after(1), LARGE, inParts);
    long before = merge.comparisons();
    int events = 0;
    int reads = 0;
    for (int i = 0; i < messages; i++) {
      merge.add(i % lanes, message(2 + i, 2 + i));
      for (WatchResponse next = merge.next(false); next != null; next = merge.next(false)) {
        events += next.getEventsCount();
      }
      while (merge.nextToRead(true) >= 0) {
        reads++;
      }
    }

    assertThat(events).isEqualTo(messages - lanes + 1);
    assertThat(reads).as("one laggard for each message").isEqualTo(events);
    assertThat((merge.comparisons() - before) / messages).isLessThan(200);
  }

  /// What a shard tells from a timestamp on: the changes of one timestamp may be in several
  /// messages.
  private static WatchResponse part(List<WatchEvent> changes, int from, int count, long end) {
    int to = Math.min(changes.size(), from + count);
    long resolved = end;
    if (to < changes.size()) {
      long last = changes.get(to - 1).getTimestamp();
      resolved = changes.get(to).getTimestamp() == last ? last - 1 : last;
    }
    return WatchResponse.newBuilder()
        .addAllEvents(changes.subList(from, to))
        .setResolvedTimestamp(resolved)
        .build();
  }

  @SeededTest(runs = 50)
  void aFeedGetsEveryChangeOnceInTheOrderOfTimestampsAndKeys(RandomGenerator random) {
    int shards = 1 + random.nextInt(3);
    List<List<WatchEvent>> changes = new ArrayList<>();
    List<WatchEvent> all = new ArrayList<>();
    for (int shard = 0; shard < shards; shard++) {
      TreeMap<Long, TreeSet<String>> keys = new TreeMap<>();
      for (int i = random.nextInt(60); i > 0; i--) {
        keys.computeIfAbsent(11L + random.nextInt(5), _ -> new TreeSet<>())
            .add(random.nextInt(100) + "/" + shard);
      }
      List<WatchEvent> own = new ArrayList<>();
      keys.forEach((at, of) ->
          of.forEach(key ->
              own.add(
                  WatchEvent.newBuilder()
                      .setTimestamp(at)
                      .setKey(ByteString.copyFromUtf8(key))
                      .build())));
      changes.add(own);
      all.addAll(own);
    }
    all.sort(
        Comparator.comparingLong(WatchEvent::getTimestamp)
            .thenComparing(event -> event.getKey().toStringUtf8()));
    List<WatchEvent> told = new ArrayList<>();
    Cursor cursor = Cursor.after(10);
    WatchMerge merge = new WatchMerge(shards, cursor, 60, true);
    int[] next = new int[shards];
    while (cursor.resolved() < 20) {
      int shard = random.nextInt(shards);
      List<WatchEvent> own = changes.get(shard);
      switch (random.nextInt(8)) {
        case 0 -> {
          long from = merge.reopen(shard);
          next[shard] = (int) own.stream().filter(e -> e.getTimestamp() <= from).count();
        }
        case 1 -> {
          // The ring has moved, or the client has come back.
          merge = new WatchMerge(shards, cursor, 60, true);
          long from = cursor.resolved();
          for (int i = 0; i < shards; i++) {
            next[i] = (int) changes.get(i).stream().filter(e -> e.getTimestamp() <= from).count();
          }
        }
        default -> {
          int count = 1 + random.nextInt(4);
          assertThat(merge.add(shard, part(own, next[shard], count, 20))).isTrue();
          next[shard] = Math.min(own.size(), next[shard] + count);
        }
      }
      WatchResponse message = merge.next(random.nextBoolean());
      if (message != null) {
        told.addAll(message.getEventsList());
        assertThat(message.getResolvedTimestamp()).isGreaterThanOrEqualTo(cursor.resolved());
        cursor = merge.emitted();
        assertThat(cursor.resolved()).isEqualTo(message.getResolvedTimestamp());
      }
    }
    assertThat(told).isEqualTo(all);
  }
}
