package io.halcyon.node.replica.read;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// The pushed-down pages that a replica is evaluating. It keeps a slow page from being evaluated
/// twice (docs/internals/admission-control.md#timeouts-and-retries):
///
/// - A repeated request joins the evaluation in progress. The snapshot is immutable, so equal
///   requests have the same response.
/// - A request's timeout starts again with each probe that names its snapshot, because a router
///   probes only while it waits for a response.
///
/// Thread-safe.
final class RunningPages {
  /// The probes may be those of other requests, so they extend no evaluation beyond this.
  private static final Duration EXTENDED_MAX = Duration.ofMinutes(2);

  private final PhysicalClock clock;
  private final List<Page> running = new ArrayList<>(); // guarded by this

  private record Caller(Reply reply, long arrivedNanos, long timeoutNanos) {}

  RunningPages(PhysicalClock clock) {
    this.clock = clock;
  }

  synchronized void onProbe(long readAt) {
    for (Page page : running) {
      if (page.request.getReadTimestamp() == readAt) {
        page.probedNanos = clock.monotonicNanos();
      }
    }
  }

  /// Evaluates a request on the calling thread, unless an equal one is being evaluated.
  ///
  /// @param evaluation responds to the page, possibly after it has returned
  void evaluateOnce(
      ShardFragmentRequest request,
      long epoch,
      Reply reply,
      long deadlineNanos,
      Consumer<Page> evaluation) {
    long now = clock.monotonicNanos();
    Caller caller = new Caller(reply, now, deadlineNanos - now);
    Page page = new Page(request, epoch, caller);
    synchronized (this) {
      for (Page other : running) {
        if (other.epoch == epoch && other.request.equals(request)) {
          other.callers.add(caller);
          return;
        }
      }
      running.add(page);
    }
    boolean returned = false;
    try {
      evaluation.accept(page);
      returned = true;
    } finally {
      if (!returned) {
        // The first caller learns of the exception from the code that catches it.
        page.callers.remove(caller);
        page.fail(new Failure.Unavailable("an equal request has failed"));
      }
    }
  }

  /// One evaluation. It passes its response to all callers.
  final class Page implements Reply {
    private final ShardFragmentRequest request;
    private final long epoch;
    private final List<Caller> callers = new CopyOnWriteArrayList<>();
    private volatile long probedNanos;

    private Page(ShardFragmentRequest request, long epoch, Caller first) {
      this.request = request;
      this.epoch = epoch;
      this.probedNanos = first.arrivedNanos;
      callers.add(first);
    }

    /// Returns whether no caller waits any longer.
    @Override
    public boolean isAbandoned() {
      // By index, since callers may join meanwhile.
      for (int i = 0; i < callers.size(); i++) {
        if (waits(callers.get(i))) {
          return false;
        }
      }
      return true;
    }

    private boolean waits(Caller caller) {
      if (caller.reply.isAbandoned()) {
        return false;
      }
      long now = clock.monotonicNanos();
      long waited = now - caller.arrivedNanos;
      return Math.min(waited, now - probedNanos) <= clock.stretch(caller.timeoutNanos)
          && waited <= clock.stretch(EXTENDED_MAX.toNanos());
    }

    /// Refuses further callers, and returns the present ones.
    private List<Caller> closed() {
      synchronized (RunningPages.this) {
        running.remove(this);
      }
      return callers;
    }

    @Override
    public boolean reserve(long bytes) {
      for (Caller caller : closed()) {
        if (!caller.reply.reserve(bytes)) {
          callers.remove(caller);
        }
      }
      return !callers.isEmpty();
    }

    @Override
    public void ok(byte[] body) {
      closed().forEach(caller -> caller.reply.ok(body));
    }

    @Override
    public void fail(Failure failure) {
      closed().forEach(caller -> caller.reply.fail(failure));
    }
  }
}
