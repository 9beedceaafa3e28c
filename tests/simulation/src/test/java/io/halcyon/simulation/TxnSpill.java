package io.halcyon.simulation;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.spill.SpillConfig;
import io.halcyon.txn.spill.SpillStore;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The spill files of a simulated router, and the mutations of a batched commit.
final class TxnSpill implements SpillStore {
  /// Each write gets its own block and its own batch.
  static final SpillConfig CONFIG = new SpillConfig(1, 2, 1, 1);

  /// A commit reads four writes back at a time.
  static final SpillConfig SEVERAL_WRITES = new SpillConfig(1, 2, 4, 1_000);

  @Override
  public SpillStore.File create() {
    Map<Long, byte[]> blocks = new HashMap<>();
    return new SpillStore.File() {
      private long size;

      @Override
      public void append(byte[] bytes) {
        blocks.put(size, bytes);
        size += bytes.length;
      }

      @Override
      public byte[] read(long offset, int length) {
        return Arrays.copyOf(Objects.requireNonNull(blocks.get(offset)), length);
      }

      @Override
      public void close() {
        blocks.clear();
      }
    };
  }

  /// Returns the response that a mutation fabricates, or null if the request is to be sent.
  static @Nullable Response answeredWithoutAsking(
      TxnSimulationContext context, TxnDriver driver, Request request) {
    if (context.hasMutation(TxnMutation.DECIDE_AFTER_FIRST_BATCH)
        && request instanceof Request.Prepare prepare
        && isLater(driver, prepare.writes().getFirst().key())) {
      return new Response.Prepared(0);
    }
    if (context.hasMutation(TxnMutation.FORGET_AFTER_FIRST_BATCH)
        && request instanceof Request.Resolve resolve
        && resolve.txn().id().equals(driver.coordinator().id())
        && resolve.outcome() instanceof TxnOutcome.Committed
        && isLater(driver, resolve.keys().getFirst())) {
      return new Response.Done();
    }
    return null;
  }

  private static boolean isLater(TxnDriver driver, Key key) {
    return !driver.prepared().isEmpty() && !driver.prepared().iterator().next().equals(key);
  }
}
