package io.halcyon.chaos.agent;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delays a leader's entries between their evaluation and the log, as if their thread were
/// descheduled. Entries of one term stay in order. Entries of a later term, which other threads may
/// propose meanwhile, are not delayed.
///
/// Public only because patched classes call it. Thread-safe.
public final class LateEntries {
  private static final Logger log = LoggerFactory.getLogger(LateEntries.class);
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final class All {
    private static final LateEntries INSTANCE = new LateEntries(Hooks.controls());
  }

  /// Submits an entry to the log.
  interface Submission {
    CompletableFuture<RaftClientReply> submit() throws IOException;
  }

  private record Late(Submission entry, CompletableFuture<RaftClientReply> reply) {}

  private final Controls controls;
  private final Queue<Late> late = new ArrayDeque<>();
  private long heldShard;
  private long heldTerm;

  LateEntries(Controls controls) {
    this.controls = controls;
  }

  /// Replaces the call of `submitClientRequestAsync` on `log`.
  public static CompletableFuture<RaftClientReply> submit(
      RaftClientAsynchronousProtocol log, RaftClientRequest request) throws IOException {
    long shard = (int) request.getRaftGroupId().getUuid().getLeastSignificantBits();
    long term = ((RaftServer.Division) log).getInfo().getCurrentTerm();
    return All.INSTANCE.submit(shard, term, () -> log.submitClientRequestAsync(request));
  }

  CompletableFuture<RaftClientReply> submit(long shard, long term, Submission entry)
      throws IOException {
    synchronized (this) {
      boolean first = late.isEmpty();
      boolean wanted = shard != 0 && shard == controls.heldShard();
      if (first ? wanted : heldShard == shard && heldTerm == term) {
        heldShard = shard;
        heldTerm = term;
        var reply = new CompletableFuture<RaftClientReply>();
        late.add(new Late(entry, reply));
        controls.entriesHeld(late.size());
        if (first) {
          Thread.ofPlatform().daemon().name("chaos-entries").start(this::letGoWhenTold);
        }
        return reply;
      }
    }
    return entry.submit();
  }

  private void letGoWhenTold() {
    while (controls.heldShard() != 0) {
      LockSupport.parkNanos(PERIOD_NANOS);
    }
    letGo();
  }

  private void note(@Nullable RaftClientReply answer, @Nullable Throwable failure) {
    boolean taken = answer != null && answer.isSuccess();
    log.atInfo()
        .addKeyValue("shard", heldShard)
        .addKeyValue("term", heldTerm)
        .addKeyValue("taken", taken)
        .addKeyValue("reason", answer == null || taken ? failure : answer.getException())
        .log("an entry came late");
  }

  private synchronized void letGo() {
    for (Late next = late.poll(); next != null; next = late.poll()) {
      CompletableFuture<RaftClientReply> reply = next.reply();
      try {
        var _ =
            next.entry()
                .submit()
                .whenComplete((answer, failure) -> {
                  note(answer, failure);
                  if (failure == null) {
                    reply.complete(answer);
                  } else {
                    reply.completeExceptionally(failure);
                  }
                });
      } catch (IOException | RuntimeException e) {
        reply.completeExceptionally(e);
      }
    }
    controls.entriesHeld(0);
  }
}
