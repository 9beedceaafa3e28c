package io.halcyon.raftstorage.engine.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.transaction.ChangeWriter;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.IntentBatch;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Erasures, scrubs and checkpoints cover the values of intent batches.
class BlobFilesTest {
  private static final ChangeWriter CHANGES =
      new ChangeWriter(_ -> 0, () -> TokenSet.of(new long[] {0}, new long[] {-1}));

  // No part of either repeats, so compression leaves them readable.
  private static final String GONE = "qwertzuiop1";
  private static final String KEPT = "asdfghjkl23";

  @TempDir Path directory;
  private StoreFixture db;

  @BeforeEach
  void storeTwoBatchesInOneFile() {
    db = new StoreFixture(directory.resolve("store"));
    apply(new Change.PutBatch(batch(1, GONE)));
    apply(new Change.PutBatch(batch(2, KEPT)));
    db.store.flush();
  }

  @AfterEach
  void close() {
    db.close();
  }

  private void apply(Change change) {
    db.apply(entry -> CHANGES.write(List.of(change), entry));
  }

  private static IntentBatch batch(int number, String value) {
    Key key = Key.of("key" + number);
    var txn = new TxnRef(new TxnId(new RequestId(number, 1, 1), 1, 1), key);
    var write = new Write(key, new Value(StoreFixture.bytes(value), 0), Write.BLIND);
    return new IntentBatch(txn, 1, List.of(write));
  }

  private static Path onlyBlobFile(Path store) throws IOException {
    try (Stream<Path> files = Files.list(store)) {
      List<Path> blobs = files.filter(file -> file.toString().endsWith(".blob")).toList();
      assertThat(blobs).hasSize(1);
      return blobs.getFirst();
    }
  }

  private static void damage(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[StoreFixture.text(content).indexOf(KEPT)] ^= 1;
    Files.write(file, content);
  }

  private static void assertCorrupted(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Corrupted.class));
  }

  @Test
  void anErasureRemovesAResolvedBatchFromTheFileOfAnother() throws IOException {
    var aborted = new TxnOutcome.Aborted(TxnOutcome.Cause.COORDINATOR);
    apply(new Change.ResolveBatch(batch(1, GONE).header(), aborted, false));
    assertThat(StoreFixture.text(Files.readAllBytes(onlyBlobFile(db.directory)))).contains(GONE);

    db.store.filePurge().run(1);

    assertThat(StoreFixture.text(Files.readAllBytes(onlyBlobFile(db.directory))))
        .contains(KEPT)
        .doesNotContain(GONE);
    apply(new Change.ResolveBatch(batch(2, KEPT).header(), new TxnOutcome.Committed(5), false));
    assertThat(db.newest("key2")).isEqualTo(KEPT);
  }

  @Test
  void aScrubFindsADamagedValue() throws IOException {
    assertThat(db.store.scrub(_ -> true)).isTrue();
    damage(onlyBlobFile(db.directory));

    assertCorrupted(() -> db.store.scrub(_ -> true));
  }

  @Test
  void aCheckpointWithADamagedOrMissingFileIsRefused() throws IOException {
    Path copy = directory.resolve("checkpoint");
    var _ = db.store.checkpoint(copy);
    assertThat(ShardStore.verify(StoreFixture.SHARD, copy, db.environment).index()).isEqualTo(2);

    damage(onlyBlobFile(copy));
    assertCorrupted(() -> ShardStore.verify(StoreFixture.SHARD, copy, db.environment));
    Files.delete(onlyBlobFile(copy));
    assertCorrupted(() -> ShardStore.verify(StoreFixture.SHARD, copy, db.environment));
  }
}
