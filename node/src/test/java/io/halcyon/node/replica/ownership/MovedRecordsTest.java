package io.halcyon.node.replica.ownership;

import static io.halcyon.node.testing.Transactions.commitOnePhase;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.movement.MoveSession;
import io.halcyon.txn.participant.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Records that move to a shard in which transactions take part meanwhile.
class MovedRecordsTest {
  private static final MoveSession FIRST = new MoveSession(1, 1);
  private static final byte NEWEST = 1;
  private static final int VERSION_HEADER_BYTES = 16;

  /// Only what they are said to be counts: the shard owns none of these.
  private static final TokenSet TOKENS = TokenSet.of(new long[0], new long[0]);

  @TempDir Path directory;
  private TestShard shard;

  @BeforeEach
  void admitASessionAndOccupyTheLog() throws IOException {
    shard = TestShard.led(directory, 3);
    assertThat(shard.call(() -> shard.replica(1).tokenOwnership().admit(FIRST, TOKENS))).isFalse();
    for (int i = 0; i < TestShard.REPLICA.entriesInFlightMax(); i++) {
      shard.ask(1, commitOnePhase(txn("a" + i), set("a" + i, "1")));
      shard.evaluate();
    }
  }

  @AfterEach
  void close() {
    shard.close();
  }

  /// The next session clears the target, and would miss a record that lands behind its walk. If the
  /// source has deleted that key since, it would be back.
  @Test
  void r1NoRecordOfASessionIsWrittenOnceTheNextIsAdmitted() {
    CompletableFuture<Boolean> late = move("late", 1);
    shard.evaluate();

    CompletableFuture<Boolean> admitted =
        shard
            .replica(1)
            .tokenOwnership()
            .submitAdmission(new MoveSession(1, 2), TokenSet.EMPTY, new AtomicBoolean());
    shard.settle();

    assertThat(admitted).isCompletedWithValue(true);
    assertThat(late).isCompletedWithValue(false);
    assertThat(shard.node(1).store().newest(Requests.key("late"))).isNull();
  }

  /// Together they would be larger than the log allows an entry to be.
  @Test
  void largeRecordsHaveAnEntryEachAndTakeTurnsWithTransactions() {
    List<String> entries = new ArrayList<>();
    shard
        .node(1)
        .onApplied(entry -> {
          StringBuilder kinds = new StringBuilder();
          while (entry.next()) {
            if (entry.kind() == EffectKind.RECORD_PUT || entry.kind() == EffectKind.PUT) {
              kinds.append(entry.kind());
            }
          }
          entries.add(kinds.toString());
        });
    var moved = IntStream.range(0, 4).mapToObj(i -> move("large" + i, 1 << 20)).toList();
    var commit = shard.ask(1, commitOnePhase(txn("b"), set("b", "1")));

    shard.settle();

    commit.as(Response.Ended.class);
    assertThat(moved).allSatisfy(each -> assertThat(each).isCompletedWithValue(true));
    assertThat(entries).endsWith("RECORD_PUT", "PUT", "RECORD_PUT", "RECORD_PUT", "RECORD_PUT");
  }

  private CompletableFuture<Boolean> move(String name, int bytes) {
    byte[] key = Requests.key(name);
    EntryWriter effects = new EntryWriter().begin(0);
    effects.putRecord(NEWEST, key, key.length, new byte[VERSION_HEADER_BYTES + bytes]);
    return shard.replica(1).internalWrites().writeRecords(FIRST, TOKENS, effects.finish(0, 0));
  }
}
