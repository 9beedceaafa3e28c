package io.halcyon.raftstorage.engine.maintenance;

import static io.halcyon.raftstorage.engine.StoreFixture.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.maintenance.ErasableRecords.Family;
import io.halcyon.raftstorage.transaction.ChangeWriter;
import io.halcyon.raftstorage.transaction.ErasurePage;
import io.halcyon.txn.record.Change.PutIntent;
import io.halcyon.txn.record.Change.PutRecord;
import io.halcyon.txn.record.Change.RememberRequest;
import io.halcyon.txn.record.Change.RememberResolved;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A store's part of an erasure whose horizon is at 100 s, inside the second bucket.
class ErasureTest {
  private static final long HORIZON = seconds(100);
  private static final ChangeWriter CHANGES = new ChangeWriter(_ -> 0, () -> TokenSet.EMPTY);

  @TempDir Path directory;

  private static TxnRef txn(String key, long createdMillis) {
    return new TxnRef(new TxnId(new RequestId(1, createdMillis, createdMillis), 2, 3), Key.of(key));
  }

  /// Leaves what a router does that dies after its commit.
  private static void commit(StoreFixture fixture, String key, long createdMillis) {
    TxnRef txn = txn(key, createdMillis);
    var outcome = new TxnOutcome.Committed(seconds(1));
    var response =
        new RequestOutcome(txn.id(), outcome.at(), new Value(StoreFixture.bytes(key), 0));
    fixture.apply(entry ->
        CHANGES.write(
            List.of(
                new PutRecord(txn, outcome),
                new RememberResolved(txn.id(), txn.anchor(), outcome),
                new RememberRequest(txn.id().request(), txn.anchor(), response)),
            entry));
  }

  private static void allPages(UnaryOperator<byte[]> step) {
    byte[] cursor = {};
    do {
      cursor = step.apply(cursor);
    } while (cursor.length > 0);
  }

  private static void sweep(StoreFixture fixture) {
    fixture.apply(entry -> entry.forgetBefore(100_000));
    fixture.store.gc().raiseHorizon(HORIZON);
    var page = new ErasurePage(fixture.store, HORIZON);
    fixture.apply(entry ->
        allPages(cursor -> page.sweep(cursor, _ -> StoreFixture.bytes("redacted"), entry)));
    fixture.store.erasable().deleteOldBuckets();
  }

  private static List<String> records(StoreFixture fixture, Family family) {
    List<String> all = new ArrayList<>();
    var _ =
        fixture
            .store
            .erasable()
            .read(
                family,
                new byte[0],
                null,
                Integer.MAX_VALUE,
                (key, value) -> all.add(StoreFixture.text(key) + StoreFixture.text(value)));
    return all;
  }

  @Test
  void aSweepRemovesExactlyWhatLiesBeforeTheHorizon() {
    try (var fixture = new StoreFixture(directory)) {
      commit(fixture, "gone", 10_000);
      commit(fixture, "gone", 99_999);
      commit(fixture, "kept", 100_000);
      for (int second = 1; second < 100; second++) {
        fixture.put("k", seconds(second), "gone".repeat(5_000));
      }
      fixture.put("k", HORIZON, "kept");
      fixture.put("k", HORIZON + 1, "newest");

      sweep(fixture);

      for (Family family :
          List.of(Family.TXNS, Family.REMEMBERED, Family.OUTCOMES, Family.HISTORY)) {
        assertThat(records(fixture, family))
            .as(family.name())
            .singleElement()
            .asString()
            .contains("kept");
      }
      assertThat(fixture.read("k", HORIZON)).isEqualTo("kept");
    }
  }

  @Test
  void aPlainWriteThatIsDatedAheadKeepsItsOutcomeWithoutTheResponse() {
    try (var fixture = new StoreFixture(directory)) {
      var ahead = new RequestId(1, 1, 300_000);
      byte[] outcome =
          ByteBuffer.allocate(12).putLong(seconds(90)).put(StoreFixture.bytes("gone")).array();
      fixture.apply(entry -> entry.outcome(ahead, 0, outcome));

      sweep(fixture);

      assertThat(fixture.store.outcome(ahead))
          .asString(StandardCharsets.ISO_8859_1)
          .endsWith("redacted")
          .doesNotContain("gone");
    }
  }

  @Test
  void transactionsThatAreDatedAheadAndOldIntentsAreFound() {
    try (var fixture = new StoreFixture(directory)) {
      commit(fixture, "ahead", 300_000);
      var page = new ErasurePage(fixture.store, HORIZON);
      allPages(page::survey);
      assertThat(page.newestMillis()).isEqualTo(300_000);

      for (long created : new long[] {100_000, 99_999}) {
        var intent = new Intent(Key.of("i"), txn("i", created), HORIZON + 1, null);
        fixture.apply(entry -> CHANGES.write(List.of(new PutIntent(intent)), entry));
        allPages(page::intents);
        assertThat(page.hasOldIntents()).isEqualTo(created < 100_000);
      }
    }
  }

  @Test
  void aPurgeWaitsForOlderSnapshotsAndOnlyLaterCheckpointsCountAsPurged() throws Exception {
    try (var fixture = new StoreFixture(directory.resolve("store"))) {
      fixture.put("qzgone", seconds(1), "v");
      var _ = fixture.store.checkpoint(directory.resolve("before"));
      CompletableFuture<Void> purge;
      try (StoreHasher _ = fixture.store.hasher(() -> 0)) {
        fixture.delete("qzgone", seconds(2));
        sweep(fixture);
        purge = CompletableFuture.runAsync(() -> fixture.store.filePurge().run(7));
        assertThatThrownBy(() -> purge.get(300, TimeUnit.MILLISECONDS))
            .isInstanceOf(TimeoutException.class);
      }
      purge.get(1, TimeUnit.MINUTES);
      var _ = fixture.store.checkpoint(directory.resolve("after"));
    }

    for (String name : List.of("before", "store", "after")) {
      assertThat(hasMarker(directory.resolve(name))).as(name).isEqualTo(name.equals("before"));
      try (var copy = new StoreFixture(directory.resolve(name))) {
        assertThat(copy.store.filePurge().generation()).isEqualTo(name.equals("before") ? 0 : 7);
      }
    }
  }

  private static boolean hasMarker(Path store) throws IOException {
    try (var files = Files.newDirectoryStream(store)) {
      for (Path file : files) {
        if (StoreFixture.text(Files.readAllBytes(file)).contains("qzgone")) {
          return true;
        }
      }
      return false;
    }
  }
}
