package io.halcyon.raftstorage.ratis;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.LogListener;
import io.halcyon.raftstorage.log.RemovalFailures;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers one replica's events to its listener.
///
/// Ratis reports leadership changes on several threads, some of which hold its server's lock, and a
/// loss may be reported before the corresponding gain. Leadership events therefore go through a
/// serial executor, which checks them against the current state. A gain that has already ended is
/// dropped, and a loss is delivered only after its gain. Applied entries are delivered directly, on
/// the apply thread.
final class LogEvents {
  private static final Logger log = LoggerFactory.getLogger(LogEvents.class);

  private final ShardId shard;
  private final LogListener listener;
  private final Executor serial;
  private volatile boolean closed;

  /// The term that the listener was told it leads, or 0. Used only on the serial executor.
  private long ledTerm;

  LogEvents(ShardId shard, LogListener listener, Executor serial) {
    this.shard = shard;
    this.listener = listener;
    this.serial = serial;
  }

  void restored(ShardStore store) {
    listener.restored(store);
  }

  void applied(long term, long index, EntryReader entry) {
    listener.applied(term, index, entry);
  }

  boolean inheritsData() {
    return listener.inheritsData();
  }

  void synced(long nanos) {
    listener.synced(nanos);
  }

  /// @param leads tests whether this replica currently leads the given term
  void leaderReady(long term, LongPredicate leads) {
    deliver(() -> {
      if (leads.test(term)) {
        ledTerm = term;
        log.atInfo().addKeyValue("shard", shard).addKeyValue("term", term).log("leader ready");
        listener.leaderReady(term);
      }
    });
  }

  void leadershipLost(LongPredicate leads) {
    deliver(() -> {
      if (ledTerm != 0 && !leads.test(ledTerm)) {
        log.atInfo()
            .addKeyValue("shard", shard)
            .addKeyValue("term", ledTerm)
            .log("leadership lost");
        ledTerm = 0;
        listener.leadershipLost();
      }
    });
  }

  void leaderChanged(@Nullable NodeId leader, long term) {
    deliver(() -> listener.leaderChanged(leader, term));
  }

  /// Delivers the loss of leadership, if any, and then the failure. No event follows.
  void failed(Failure failure) {
    (RemovalFailures.mayBeRemoval(shard, failure) ? log.atWarn() : log.atError())
        .addKeyValue("shard", shard)
        .addKeyValue("failure", failure.message())
        .log("replica stopped itself");
    deliver(() -> {
      if (ledTerm != 0) {
        ledTerm = 0;
        listener.leadershipLost();
      }
      closed = true;
      listener.failed(failure);
    });
  }

  /// Stops delivering events. A delivery in progress still completes.
  void close() {
    closed = true;
  }

  private void deliver(Runnable event) {
    if (closed) {
      return;
    }
    serial.execute(() -> {
      if (!closed) {
        event.run();
      }
    });
  }
}
