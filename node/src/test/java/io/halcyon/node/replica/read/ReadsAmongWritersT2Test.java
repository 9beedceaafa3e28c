package io.halcyon.node.replica.read;

import static io.halcyon.node.testing.Transactions.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.node.testing.TxnAnswer;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;

/// Tests T2 on a shard's replicas: every read, on any node, returns the value committed at its
/// timestamp.
///
/// The simulation checks the protocol, and this test checks the code around it. Nothing runs to
/// completion on its own here. A read can occur between any two steps of the log and of the
/// evaluation, while the leader and the ownership change.
class ReadsAmongWritersT2Test {
  private static final String KEY = "a";
  private static final int NODES = 3;
  private static final int STEPS = 3_000;

  /// The idle time after which timestamps are closed as if there were no transactions.
  private static final long IDLE_MILLIS = 11_000;

  @TempDir Path directory;

  @SeededTest(runs = 40)
  void aReadShowsWhatWasCommittedAtItsTimestamp(RandomGenerator random) throws IOException {
    try (TestShard shard = TestShard.led(Files.createTempDirectory(directory, "run"), NODES)) {
      Run run = new Run(shard, random);
      for (int i = 0; i < STEPS; i++) {
        run.step();
      }
      run.check();
    }
  }

  /// The result of a read.
  private record Seen(long readAt, @Nullable String value) {}

  /// A read in flight.
  ///
  /// @param seen supplies the result, or null unless the read has succeeded
  private record Read(String kind, Supplier<@Nullable Seen> seen) {}

  /// An in-flight request of the writer.
  ///
  /// @param then handles the response; changes nothing on a failure, so the request is retried
  private record PendingRequest(BooleanSupplier answered, Runnable then) {}

  private static final class Run {
    private final TestShard shard;
    private final RandomGenerator random;
    private final NavigableMap<Long, String> committed = new TreeMap<>();
    private final List<Read> reads = new ArrayList<>();
    private int leader = 1;

    // The single writer's next request (null between two writes), and its pending request.
    private @Nullable Supplier<PendingRequest> next;
    private @Nullable PendingRequest asked;

    Run(TestShard shard, RandomGenerator random) {
      this.shard = shard;
      this.random = random;
    }

    void step() {
      int choice = random.nextInt(200);
      if (choice < 90) {
        shard.log().step();
      } else if (choice < 130) {
        shard.evaluateOne();
      } else if (choice < 160) {
        read(random.nextInt(4) == 0 ? 1 + random.nextInt(NODES) : leader);
      } else if (choice < 185) {
        write();
      } else if (choice < 196) {
        shard.tick(random.nextInt(random.nextBoolean() ? 10 : 200));
      } else if (choice < 197) {
        shard.tick(IDLE_MILLIS);
      } else if (choice < 198) {
        var _ =
            shard.replica(leader).tokenOwnership().putOwnership(TestShard.ring(TestShard.SHARD));
      } else {
        int candidate = 1 + random.nextInt(NODES);
        leader = shard.log().elect(shard.node(candidate).id()) ? candidate : leader;
      }
    }

    private void write() {
      if (asked == null) {
        next = next == null ? begin(Integer.toString(committed.size())) : next;
        asked = next.get();
      } else if (asked.answered().getAsBoolean()) {
        asked.then().run();
        asked = null;
      }
    }

    private Supplier<PendingRequest> begin(String value) {
      TxnRef txn = Transactions.txn("elsewhere");
      return switch (random.nextInt(4)) {
        case 0 -> single(value);
        case 1 ->
            asking(
                Transactions.commitOnePhase(txn, set(KEY, value)),
                response -> {
                  if (response instanceof Response.Ended(_, TxnOutcome.Committed(long at), _)) {
                    committed.put(at, value);
                    next = null;
                  }
                });
        default ->
            asking(
                Transactions.prepare(txn, set(KEY, value)),
                response -> {
                  if (response instanceof Response.Prepared(long at)) {
                    // No reader has pushed the transaction, so its anchor may commit at this
                    // timestamp.
                    committed.put(at, value);
                    Request resolve = Transactions.resolve(txn, new TxnOutcome.Committed(at), KEY);
                    next = asking(resolve, _ -> next = null);
                  }
                });
      };
    }

    private Supplier<PendingRequest> single(String value) {
      OpRequest put = Requests.put(KEY, value);
      return () -> {
        Answer answer = shard.submit(leader, put);
        return new PendingRequest(
            answer::answered,
            () -> {
              if (answer.succeeded()) {
                committed.put(answer.timestamp(), value);
                next = null;
              }
            });
      };
    }

    private Supplier<PendingRequest> asking(Request request, Consumer<Response> then) {
      return () -> {
        TxnAnswer answer = shard.ask(leader, request);
        return new PendingRequest(
            answer::answered, () -> Optional.ofNullable(answer.response()).ifPresent(then));
      };
    }

    private void read(int node) {
      long past = shard.node(node).clock().peek() - HlcTimestamp.packMillis(random.nextInt(300));
      long at = random.nextBoolean() ? 0 : past;
      switch (random.nextInt(9)) {
        case 0, 1 -> read("get", node, Requests.getAt(KEY, at), Run::got);
        case 2, 3 -> read("stale get", node, Requests.getStale(KEY, 3_000), Run::got);
        case 4, 5 -> read("multi-get", node, Requests.multiGet(at, KEY), Run::gotAll);
        case 6, 7 -> read("scan", node, Requests.scan(at), Run::scanned);
        default -> {
          if (random.nextInt(4) == 0) {
            TxnAnswer answer = shard.ask(node, Transactions.read(Transactions.txn(KEY), at, KEY));
            reads.add(new Read("transaction's read", () -> seen(answer.response())));
          }
        }
      }
    }

    private void read(String kind, int node, OpRequest request, Function<Answer, Seen> seen) {
      Answer answer = shard.begin(node, request);
      reads.add(new Read(kind, () -> answer.succeeded() ? seen.apply(answer) : null));
    }

    private static Seen got(Answer answer) {
      return new Seen(answer.readAt(), answer.value());
    }

    private static Seen gotAll(Answer answer) {
      var all = answer.result().getMultiGet();
      var one = all.getResults(0);
      return new Seen(all.getReadTimestamp(), one.hasFound() ? text(one.getFound()) : null);
    }

    private static Seen scanned(Answer answer) {
      var page = answer.result().getShardScan();
      return new Seen(
          page.getReadTimestamp(), page.getItemsCount() == 0 ? null : text(page.getItems(0)));
    }

    private static @Nullable Seen seen(@Nullable Response response) {
      if (!(response instanceof Response.Rows rows)) {
        return null;
      }
      var value = rows.rows().getFirst().version().value();
      return new Seen(
          rows.readAt(), value == null ? null : new String(value.bytes(), StandardCharsets.UTF_8));
    }

    private static String text(KeyValue pair) {
      return pair.getValue().toStringUtf8();
    }

    void check() {
      // The last elected leader may have stepped down.
      shard.settle();
      shard.lead(leader);
      for (int i = 0; next != null; i++) {
        assertThat(i).as("tries of the last write").isLessThan(1_000);
        shard.elapse(10);
        write();
      }
      shard.elapse(100);
      int answered = 0;
      for (Read read : reads) {
        Seen seen = read.seen().get();
        if (seen != null) {
          answered++;
          Map.Entry<Long, String> due = committed.floorEntry(seen.readAt());
          assertThat(seen.value())
              .as("%s at %d", read.kind(), seen.readAt())
              .isEqualTo(due == null ? null : due.getValue());
        }
      }
      assertThat(answered).as("reads that were answered").isPositive();
    }
  }
}
