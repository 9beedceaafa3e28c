package io.halcyon.raftstorage.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Machine;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.batch.BatchWrites;
import io.halcyon.raftstorage.engine.batch.StoredBatch;
import io.halcyon.raftstorage.engine.maintenance.StoreHash;
import io.halcyon.raftstorage.engine.maintenance.StoreHasher;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.engine.move.TokenWriteTracker;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.IntentBatch;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class StoredBatchesTest {
  private static final int KEYS = 40;
  private static final TxnRef TXN = StateFixture.txn(1, 1_000, key(0));
  private static final TxnOutcome.Committed COMMITTED = new TxnOutcome.Committed(20);
  private static final TokenSet LOWER_HALF =
      TokenSet.of(new long[] {0}, new long[] {Long.MAX_VALUE});
  private static final TokenSet UPPER_HALF =
      TokenSet.of(new long[] {Long.MIN_VALUE}, new long[] {-1});
  private static final IntentBatch BATCH =
      new IntentBatch(
          TXN,
          10,
          IntStream.range(0, KEYS)
              .mapToObj(i -> new Write(key(i), StateFixture.value("v" + i), Write.BLIND))
              .toList());

  private Path directory;
  private StateFixture db;

  @BeforeEach
  void open(@TempDir Path temporary) {
    directory = temporary;
    db = new StateFixture(directory.resolve("store"));
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static Key key(int number) {
    return Key.of("\1key/" + (100 + number));
  }

  private static Change resolve(boolean inherited) {
    return new Change.ResolveBatch(BATCH.header(), COMMITTED, inherited);
  }

  @Test
  void beyondTheLimitForAllStoresEachCachesOneBatch() {
    try (var small = new StateFixture(directory.resolve("small"), new Machine(1, 1, 32, 4096))) {
      for (StateFixture each : List.of(db, small)) {
        var other = new Write(key(KEYS), StateFixture.value("v"), Write.BLIND);
        each.apply(
            new Change.PutBatch(BATCH),
            new Change.PutBatch(new IntentBatch(TXN, 10, List.of(other))));
      }

      assertThat(keepsTheFirstOfTwoBatches(db.store())).isTrue();
      assertThat(keepsTheFirstOfTwoBatches(small.store())).isFalse();
    }
  }

  @SuppressWarnings("ReferenceEquality") // a batch that is read again is another object
  private static boolean keepsTheFirstOfTwoBatches(ShardStore store) {
    List<StoredBatch> both = store.batches().values();
    BatchWrites first = store.writesOf(both.getFirst());
    assertThat(store.writesOf(both.getLast())).isNotNull();
    return first == store.writesOf(both.getFirst());
  }

  @SeededTest(runs = 5)
  void overlappingBatchesAndSeparateIntentsReadAsInAModel(RandomGenerator random) {
    ModelState model = new ModelState();
    for (int step = 1; step <= 80; step++) {
      Change change = randomChange(model, step, random);
      model.apply(change);
      db.apply(change);
      if (random.nextInt(25) == 0) {
        db.flushAndReopen();
      }
      StoredShardState state = db.state();
      Span span =
          new Span(
              key(random.nextInt(KEYS)), random.nextBoolean() ? null : key(random.nextInt(KEYS)));
      assertThat(state.batches()).containsExactlyInAnyOrderElementsOf(model.batches());
      assertThat(state.intents(span, false).toList()).isEqualTo(model.intents(span));
      assertThat(state.intents(span, true).toList()).isEqualTo(model.intents(span).reversed());
      for (int i = 0; i < KEYS; i++) {
        assertThat(state.intent(key(i))).isEqualTo(model.intent(key(i)));
        assertThat(state.at(key(i), step).value()).isEqualTo(model.at(key(i), step).value());
      }
    }
  }

  private static Change randomChange(ModelState model, int step, RandomGenerator random) {
    List<Write> writes = new ArrayList<>();
    for (int i = random.nextInt(KEYS); i < KEYS && writes.size() < 5; i += 1 + random.nextInt(5)) {
      if (model.intent(key(i)) == null) {
        writes.add(new Write(key(i), randomValue(random), Write.BLIND));
      }
    }
    TxnRef txn = StateFixture.txn(step, 1_000, key(0));
    List<BatchHeader> batches = model.batches();
    if (batches.size() > random.nextInt(8)) {
      TxnOutcome outcome =
          random.nextBoolean()
              ? new TxnOutcome.Committed(step)
              : new TxnOutcome.Aborted(TxnOutcome.Cause.COORDINATOR);
      return new Change.ResolveBatch(batches.get(random.nextInt(batches.size())), outcome, false);
    }
    if (writes.isEmpty()) {
      return new Change.RemoveRecord(txn);
    }
    return random.nextInt(6) == 0
        ? new Change.PutIntent(new Intent(writes.getFirst().key(), txn, step, null))
        : new Change.PutBatch(new IntentBatch(txn, step, writes));
  }

  private static @Nullable Value randomValue(RandomGenerator random) {
    return switch (random.nextInt(4)) {
      case 0 -> null;
      case 1 -> Value.EMPTY;
      case 2 -> new Value(new byte[] {7}, 1 + random.nextLong(1L << 40));
      default -> StateFixture.value("v".repeat(random.nextInt(300)));
    };
  }

  @Test
  void aResolutionOnlyNamesItsBatchButListenersSeeTheVersions() {
    db.apply(new Change.PutBatch(BATCH));
    assertThat(db.encode(List.of(resolve(false)))).hasSizeLessThan(100);

    EntryReader applied = db.apply(List.of(resolve(false)));

    List<Key> written = new ArrayList<>();
    while (applied.next()) {
      if (applied.kind() == EffectKind.PUT && applied.timestamp() == COMMITTED.at()) {
        written.add(new Key(applied.key()));
      }
    }
    assertThat(written).isEqualTo(BATCH.writes().stream().map(Write::key).toList());
    assertThat(db.store().maxTimestamp()).isEqualTo(COMMITTED.at());
  }

  @Test
  void aSnapshotKeepsABatchThatIsResolvedMeanwhile() {
    db.apply(new Change.PutBatch(BATCH));

    List<Intent> seen =
        db.store()
            .onSnapshot(() -> {
              CompletableFuture.runAsync(() -> db.apply(resolve(false))).join();
              assertThat(db.state().at(key(1), COMMITTED.at()).exists()).isFalse();
              return db.state().allIntents().toList();
            });

    assertThat(seen).isEqualTo(BATCH.intents());
    assertThat(db.state().allIntents()).isEmpty();
  }

  @Test
  void eachHalfOfASplitResolvesOnlyItsOwnKeys() {
    db.apply(new Change.PutBatch(BATCH));
    try (StateFixture child = db.copy(directory.resolve("child"))) {
      db.own(LOWER_HALF);
      child.own(UPPER_HALF);
      db.apply(resolve(true));
      child.apply(resolve(true));

      for (Write write : BATCH.writes()) {
        boolean lower = LOWER_HALF.contains(StoredKey.token(write.key().bytes()));
        assertThat(db.state().newest(write.key()).exists()).isEqualTo(lower);
        assertThat(child.state().newest(write.key()).exists()).isEqualTo(!lower);
      }
      assertThat(child.state().batches()).isEmpty();
    }
  }

  @Test
  void aMoveOfAnyTokensCopiesTheMarkersAndClearsNeitherThemNorBatches() {
    TxnRef later = StateFixture.txn(2, 1_000, key(0));
    db.apply(new Change.PutBatch(BATCH), new Change.RememberEnded(TXN.id(), COMMITTED));
    TokenWriteTracker tracker = db.store().moves().startTracking(UPPER_HALF);
    try (StateFixture target = new StateFixture(directory.resolve("target"))) {
      copy(db.store().moves().copyPage(tracker, new byte[0], 1 << 20), target);
      db.apply(resolve(false), new Change.RememberEnded(later.id(), COMMITTED));
      copy(db.store().moves().records(tracker, 1 << 20), target);

      assertThat(target.state().ended(TXN.id())).isEqualTo(COMMITTED);
      assertThat(target.state().ended(later.id())).isEqualTo(COMMITTED);
      assertThat(target.state().batches()).isEmpty();
      target.apply(new Change.PutBatch(BATCH));
      copy(
          target.store().moves().records(LOWER_HALF.union(UPPER_HALF), new byte[0], 1 << 20, true),
          target);
      assertThat(target.state().ended(TXN.id())).isEqualTo(COMMITTED);
      assertThat(target.state().allIntents()).hasSize(KEYS);
    }
  }

  private static void copy(RecordPage page, StateFixture target) {
    EntryWriter entry = new EntryWriter().begin(1);
    entry.append(new EntryReader(page.effects(), 0, page.effects().length));
    target.applyRaw(entry);
  }

  @Test
  void anErasureWaitsForAnOldBatch() {
    db.apply(new Change.PutBatch(BATCH));
    ErasurePage page = new ErasurePage(db.store(), BATCH.preparedAt());

    assertThat(page.intents(new byte[0])).isEmpty();
    assertThat(page.hasOldIntents()).isTrue();
    assertThat(page.newestMillis()).isEqualTo(1_000);
  }

  @Test
  void theChecksumCoversBatchesAndNotTheirEmptyFamily() {
    List<StoreHash.Part> empty = checksum();
    db.apply(new Change.PutBatch(BATCH));
    assertThat(checksum()).hasSize(empty.size() + 2);

    db.apply(
        new Change.ResolveBatch(
            BATCH.header(), new TxnOutcome.Aborted(TxnOutcome.Cause.OPERATOR), false));

    assertThat(checksum()).isEqualTo(empty);
  }

  @Test
  void theChecksumFindsABatchWithAnotherValue() {
    assertThat(checksumWith("one")).isEqualTo(checksumWith("one"));
    assertThat(checksumWith("one")).isNotEqualTo(checksumWith("two"));
  }

  private List<StoreHash.Part> checksumWith(String value) {
    var batch =
        new IntentBatch(
            TXN, 10, List.of(new Write(key(0), StateFixture.value(value), Write.BLIND)));
    db.apply(new Change.PutBatch(batch));
    List<StoreHash.Part> parts = checksum();
    db.apply(
        new Change.ResolveBatch(
            batch.header(), new TxnOutcome.Aborted(TxnOutcome.Cause.OPERATOR), false));
    return parts;
  }

  private List<StoreHash.Part> checksum() {
    try (StoreHasher hasher = db.store().hasher(() -> 0)) {
      var _ = hasher.step(Long.MAX_VALUE);
      return hasher.result().orElseThrow().parts();
    }
  }

  @Test
  void aStoreHasOnlyTheFamiliesOfEarlierReleasesUntilItsFirstBatch() throws RocksDBException {
    String path = directory.resolve("store").toString();
    try (Options options = new Options()) {
      db.flushAndReopen();
      assertThat(RocksDB.listColumnFamilies(options, path)).hasSize(8);

      db.apply(new Change.PutBatch(BATCH));

      assertThat(RocksDB.listColumnFamilies(options, path)).hasSize(9);
    }
  }
}
