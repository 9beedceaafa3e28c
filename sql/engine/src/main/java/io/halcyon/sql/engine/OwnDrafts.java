package io.halcyon.sql.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.StorageNumbers;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The drafts that one transaction fills, which may take hours: keeps them from being given up
/// until it ends (docs/internals/catalog-and-ddl.md#bulk-loads).
///
/// Owned by the session's thread. A thread of its own renews them.
final class OwnDrafts implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(OwnDrafts.class);
  private static final Duration RENEWAL = Duration.ofMillis(StorageNumbers.LIFETIME_MILLIS / 10);

  /// A session may forget its transaction, which is over by then.
  private static final long RENEWALS_MAX = Duration.ofDays(1).dividedBy(RENEWAL);

  private final StoredEngine engine;
  private final Set<Integer> numbers = new CopyOnWriteArraySet<>();
  private final CountDownLatch over = new CountDownLatch(1);
  private @Nullable MemoryBudget memory;

  OwnDrafts(StoredEngine engine) {
    this.engine = engine;
  }

  /// Takes room for what must be remembered of their rows until the transaction ends.
  ///
  /// @throws SqlError 53200 if there is none
  void reserve(long bytes) {
    if (memory == null) {
      memory = engine.memory().statement(() -> false);
    }
    var _ = memory.reserve(bytes);
  }

  void add(int draft) {
    boolean first = numbers.isEmpty();
    numbers.add(draft);
    if (first) {
      Thread.ofVirtual().name("halcyon-sql-drafts").start(this::keep);
    }
  }

  private void keep() {
    try {
      for (int i = 0;
          i < RENEWALS_MAX && !over.await(RENEWAL.toMillis(), TimeUnit.MILLISECONDS);
          i++) {
        renew();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void renew() {
    try {
      // Of one that was given up the commit will hear.
      engine
          .storage()
          .change(transaction ->
              numbers.forEach(draft -> {
                var _ = StorageNumbers.keep(transaction, draft);
              }));
    } catch (HalcyonException | SqlError e) {
      // There are more tries before they pass.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("drafts were not renewed");
    }
  }

  /// Those to which a catalog leads are drafts no more when the transaction commits that.
  void publish(CatalogSnapshot catalog, StorageTransaction transaction) {
    for (int draft : numbers) {
      if (catalog.leadsTo(draft)) {
        StorageNumbers.publish(transaction, draft);
      }
    }
  }

  @Override
  public void close() {
    over.countDown();
    if (memory != null) {
      memory.close();
    }
  }
}
