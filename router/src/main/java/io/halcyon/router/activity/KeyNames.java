package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.sql.auth.privilege.KeyDescriber;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.encoding.DecodedKey;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.txn.record.Key;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renders stored keys for superusers, for example as `accounts(id=7)`. Thread-safe.
public final class KeyNames {
  private static final Logger log = LoggerFactory.getLogger(KeyNames.class);
  private static final Duration REFRESH = Duration.ofSeconds(1);
  private static final int KEY_BYTES_SHOWN = 64;

  private final DistributedSqlEngine engine;
  private final PhysicalClock clock;

  @GuardedBy("this")
  private CountDownLatch read = new CountDownLatch(0);

  @GuardedBy("this")
  private long dueNanos;

  public KeyNames(DistributedSqlEngine engine, PhysicalClock clock) {
    this.engine = engine;
    this.clock = clock;
    this.dueNanos = clock.monotonicNanos();
  }

  /// Renders a key that any router may have used. Waits up to a second for the current catalog.
  public String of(byte[] key) {
    if (DecodedKey.storageOf(key) >= CatalogSnapshot.FIRST_USER_ID) {
      refresh();
    }
    return ofCachedCatalog(key);
  }

  /// Renders a key that this router has used, so that its table is in the cached catalog. Does not
  /// block.
  public String ofCachedCatalog(byte[] key) {
    int storage = DecodedKey.storageOf(key);
    if (storage == 0) {
      return key.length == 0
          ? ""
          : new Key(Arrays.copyOfRange(key, 1, Math.min(key.length, KEY_BYTES_SHOWN))).toString();
    }
    KeyDescriber keys = KeyDescriber.forSuperuser(engine.cachedCatalog());
    if (storage >= CatalogSnapshot.FIRST_USER_ID) {
      return Objects.requireNonNullElse(keys.describe(key), "table " + storage);
    }
    String locked = keys.relation(Math.abs(LeaseStore.metadataLockOf(key)));
    return locked == null ? "system catalog" : "table lock of " + locked;
  }

  /// Returns a report in which the hot keys of SQL have names.
  public GetClusterResponse withHotKeys(GetClusterResponse report) {
    GetClusterResponse.Builder named = report.toBuilder();
    for (var replica : named.getReplicasBuilderList()) {
      for (int i = 0; i < replica.getLoad().getHotKeysCount(); i++) {
        byte[] key = replica.getLoad().getHotKeys(i).getKey().toByteArray();
        if (DecodedKey.storageOf(key) != 0) {
          replica.getLoadBuilder().getHotKeysBuilder(i).setName(of(key));
        }
      }
    }
    return named.build();
  }

  private void refresh() {
    CountDownLatch awaited;
    long leftNanos;
    synchronized (this) {
      long now = clock.monotonicNanos();
      if (read.getCount() == 0 && now - dueNanos >= 0) {
        CountDownLatch done = new CountDownLatch(1);
        read = done;
        dueNanos = now + REFRESH.toNanos();
        Thread.ofVirtual().name("halcyon-key-names").start(() -> readCatalog(done));
      }
      awaited = read;
      leftNanos = dueNanos - now;
    }
    try {
      var _ = awaited.await(leftNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void readCatalog(CountDownLatch done) {
    try {
      var _ = engine.catalog();
    } catch (HalcyonException e) {
      log.atDebug()
          .addKeyValue("problem", e.getMessage())
          .log("keys are named by an older catalog");
    } finally {
      synchronized (this) {
        dueNanos = clock.monotonicNanos() + REFRESH.toNanos();
        done.countDown();
      }
    }
  }
}
