package io.halcyon.router.feed;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Releases the history that finished exports keep for roles that have been dropped. Thread-safe.
public final class OrphanedExports implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(OrphanedExports.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Feeds feeds;
  private final Consumer<HistoryChange> history;
  private final CountDownLatch closed = new CountDownLatch(1);

  private OrphanedExports(Feeds feeds, Consumer<HistoryChange> history) {
    this.feeds = feeds;
    this.history = history;
  }

  /// @param history changes the cluster's protections; blocks
  public static OrphanedExports start(Feeds feeds, Consumer<HistoryChange> history) {
    OrphanedExports exports = new OrphanedExports(feeds, history);
    Thread.ofVirtual().name("halcyon-orphaned-exports").start(exports::run);
    return exports;
  }

  private void run() {
    try {
      while (!closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        try {
          sweep();
        } catch (HalcyonException | SqlError e) {
          log.atDebug().setCause(e).log("the exports of dropped roles were not released");
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// A role is older than its exports, so the protections are read first.
  private void sweep() {
    List<HistoryProtection> exports =
        Lists.filter(
            feeds.watches().cluster().getHistory().getProtectionsList(),
            each -> each.getExportRole() != 0);
    if (exports.isEmpty()) {
      return;
    }
    CatalogSnapshot catalog = feeds.engine().catalog();
    for (HistoryProtection each : exports) {
      if (catalog.find(each.getExportRole()) == null) {
        history.accept(HistoryChange.newBuilder().setRelease(each.getName()).build());
      }
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
