package io.halcyon.node.rebalance;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.rpc.Failures;
import io.halcyon.txn.movement.MoveSession;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Copies one slice of records from a replica of the source into the log of the target's leader.
/// The next page is read while earlier ones replicate, and the number of pages in flight is
/// bounded.
///
/// Every page that was read must be written, or the copy fails: the next slice lets the source
/// forget the touched records that it has returned.
final class RecordCopy {
  private static final int READ_ATTEMPTS_MAX = 400;
  private static final Executor READER = task -> Thread.ofVirtual().start(task);

  private final Replica leader;
  private final Source source;
  private final MoveTokensRequest request;
  private final MoveSession session;
  private final TokenSet tokens;

  /// The replica that is read.
  @FunctionalInterface
  interface Source {
    MoveTokensResponse read(MoveTokensRequest request);
  }

  RecordCopy(
      Replica leader,
      Source source,
      MoveTokensRequest request,
      MoveSession session,
      TokenSet tokens) {
    this.leader = leader;
    this.source = source;
    this.request = request;
    this.session = session;
    this.tokens = tokens;
  }

  /// @param over returns true when the slice should end after the current page
  MoveTokensResponse run(BooleanSupplier over) {
    RecordWrites writes = new RecordWrites(leader.shard());
    long bytes = 0;
    MoveTokensResponse page = read(request.getCursor());
    while (true) {
      bytes += page.getEffects().size();
      boolean last = !page.getMore() || bytes >= request.getBytesMax() || over.getAsBoolean();
      ByteString from = page.getCursor();
      CompletableFuture<MoveTokensResponse> next =
          last ? null : CompletableFuture.supplyAsync(() -> read(from), READER);
      if (!page.getEffects().isEmpty()) {
        writes.add(
            leader.internalWrites().writeRecords(session, tokens, page.getEffects().toByteArray()));
      }
      if (next == null) {
        writes.awaitAll();
        return MoveTokensResponse.newBuilder()
            .setBytes(bytes)
            .setMore(page.getMore())
            .setCursor(from)
            .setTouched(page.getTouched())
            .setHoldsBatches(page.getHoldsBatches())
            .setHistoryFrom(page.getHistoryFrom())
            .setForgottenBeforeMillis(page.getForgottenBeforeMillis())
            .build();
      }
      page = join(next);
    }
  }

  private MoveTokensResponse read(ByteString cursor) {
    MoveTokensRequest read =
        request.toBuilder()
            .setStep(MoveTokensRequest.Step.READ)
            .setShard(request.getSource())
            .setCursor(cursor)
            .build();
    for (int tries = 1; ; tries++) {
      try {
        return source.read(read);
      } catch (HalcyonException e) {
        // Retry for a follower that lags briefly. Incomplete tracking is permanent, so it is not
        // retried.
        if (!(e.failure() instanceof Failure.Overloaded f) || tries == READ_ATTEMPTS_MAX) {
          throw e;
        }
        pause(f.retryAfter());
      }
    }
  }

  static void pause(Duration time) {
    try {
      var _ = new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    }
  }

  private static MoveTokensResponse join(CompletableFuture<MoveTokensResponse> page) {
    try {
      return page.join();
    } catch (CompletionException e) {
      throw new HalcyonException(Failures.fromException(e));
    }
  }
}
