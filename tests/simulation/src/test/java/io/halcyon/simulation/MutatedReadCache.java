package io.halcyon.simulation;

import io.halcyon.core.key.StoredKey;
import io.halcyon.txn.cache.ReadCache;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Span;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Wraps the production timestamp cache, and applies its mutations.
final class MutatedReadCache implements ReadCache {
  private static final int REMEMBERED = 4;

  private final TxnSimulationContext context;
  private final ReadCache cache;
  private final Supplier<@Nullable Request> evaluating;
  private final BooleanSupplier admittingDirectly;
  private int noted;

  MutatedReadCache(
      TxnSimulationContext context,
      ReadCache cache,
      Supplier<@Nullable Request> evaluating,
      BooleanSupplier admittingDirectly) {
    this.admittingDirectly = admittingDirectly;
    this.context = context;
    this.cache = cache;
    this.evaluating = evaluating;
  }

  @Override
  public void recordRead(Key key, long readAt, @Nullable Owner reader) {
    if (!forgets()) {
      cache.recordRead(key, readAt, reader);
    }
  }

  @Override
  public void recordRead(Span span, long readAt, @Nullable Owner reader) {
    boolean range = !span.isPoint();
    boolean lost =
        context.hasMutation(TxnMutation.READS_NOT_NOTED)
            || (admittingDirectly.getAsBoolean()
                && context.hasMutation(TxnMutation.DIRECT_READ_NOT_NOTED))
            || (range && context.hasMutation(TxnMutation.RANGES_NOT_NOTED))
            || (context.hasMutation(TxnMutation.JOINED_ROWS_NOT_NOTED)
                && evaluating.get() instanceof Request.Read read
                && read.join() != null
                && !read.spans().contains(span));
    if (!lost && !forgets()) {
      boolean asPoint = context.hasMutation(TxnMutation.PREFIX_READ_AS_POINT) && isPrefix(span);
      cache.recordRead(asPoint ? Span.point(span.start()) : span, readAt, reader);
    }
  }

  private static boolean isPrefix(Span span) {
    Key end = span.end();
    return end != null && Arrays.equals(end.bytes(), StoredKey.prefixEnd(span.start().bytes()));
  }

  private boolean forgets() {
    noted++;
    return context.hasMutation(TxnMutation.CACHE_FORGETS) && noted % REMEMBERED == 0;
  }

  @Override
  public long latest(Key key, Owner writer, long atLeast) {
    boolean decides = evaluating.get() instanceof Request.Commit;
    boolean behindFirst =
        evaluating.get() instanceof Request.Prepare prepare
            && prepare.batched()
            && !prepare.writes().getFirst().key().equals(key);
    return (decides && context.hasMutation(TxnMutation.DECISION_IGNORES_PUSHES))
            || (behindFirst && context.hasMutation(TxnMutation.BATCH_BELOW_READ))
        ? atLeast
        : cache.latest(key, writer, atLeast);
  }
}
