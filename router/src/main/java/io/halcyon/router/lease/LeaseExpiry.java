package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardScanRequest;
import io.halcyon.proto.internal.v1.StoredLease;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.router.txn.kv.KvTransaction;
import io.halcyon.router.txn.kv.KvTransactions;
import io.halcyon.txn.record.Key;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends expired leases. Every router runs this, so no single router is needed; the lock on a
/// lease's record serializes them. Polling the expiry queue is one read of one shard, without a
/// transaction.
public final class LeaseExpiry implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LeaseExpiry.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int PAGE_KEYS = 256;
  private static final int CONCURRENT_MAX = 16;

  private final Dispatcher dispatcher;
  private final BlockingShardClient calls;
  private final KvTransactions transactions;
  private final PhysicalClock clock;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Set<Long> inProgress = ConcurrentHashMap.newKeySet();
  private final Semaphore permits = new Semaphore(CONCURRENT_MAX);

  public LeaseExpiry(Dispatcher dispatcher, KvTransactions transactions, PhysicalClock clock) {
    this.dispatcher = dispatcher;
    this.calls = new BlockingShardClient(dispatcher, TIMEOUT);
    this.transactions = transactions;
    this.clock = clock;
  }

  public void start() {
    Thread.ofVirtual().name("halcyon-lease-expiry").start(this::run);
  }

  private void run() {
    try {
      while (!closed.await(INTERVAL.toMillis() * clock.slowdown(), TimeUnit.MILLISECONDS)) {
        try {
          if (dispatcher.view().current().version() > 0) {
            sweep();
          }
        } catch (HalcyonException e) {
          log.atDebug().setCause(e).log("the expiry queue cannot be read; trying again");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void sweep() throws InterruptedException {
    Key start = LeaseKeys.expiry(0, 0);
    Key end = LeaseKeys.expiry(clock.millis(), 0);
    List<KeyValue> due;
    do {
      due = page(start, end);
      for (KeyValue entry : due) {
        long id = LeaseKeys.leaseOfExpiry(entry.getKey());
        start = new Key(entry.getKey().toByteArray()).next();
        if (inProgress.add(id)) {
          permits.acquire();
          Thread.ofVirtual().name("halcyon-lease-expiry").start(() -> expire(id));
        }
      }
    } while (due.size() == PAGE_KEYS && closed.getCount() > 0);
  }

  private List<KeyValue> page(Key start, Key end) {
    ShardMap map = calls.map();
    ShardScanRequest.Builder scan =
        ShardScanRequest.newBuilder()
            .setStart(ByteString.copyFrom(start.bytes()))
            .setEnd(ByteString.copyFrom(end.bytes()))
            .setLimit(PAGE_KEYS)
            .setKeysOnly(true);
    Call call = Call.newBuilder().setShardScan(scan).build();
    return BlockingShardClient.await(
            calls.send(OpKind.READ_CALL, call, map.locate(end.bytes()), map.epoch()))
        .getShardScan()
        .getItemsList();
  }

  private void expire(long id) {
    try {
      var _ = transactions.update(0, txn -> expire(txn, id));
    } catch (HalcyonException e) {
      if (closed.getCount() > 0) {
        log.atWarn()
            .addKeyValue("lease", id)
            .addKeyValue("cause", e.failure().message())
            .log("a lease could not be expired; trying again");
      }
    } finally {
      inProgress.remove(id);
      permits.release();
    }
  }

  /// Returns whether the lease is gone. A lease that was renewed is queued again for its new
  /// deadline.
  private static boolean expire(KvTransaction txn, long id) {
    LeaseTable leases = new LeaseTable(txn);
    StoredLease lease = leases.lock(id);
    if (lease == null) {
      return true;
    }
    if (leases.isExpired(lease)) {
      leases.end(id, lease);
      return true;
    }
    if (lease.getQueuedMillis() != lease.getDeadlineMillis()) {
      leases.schedule(id, lease);
    }
    return false;
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
