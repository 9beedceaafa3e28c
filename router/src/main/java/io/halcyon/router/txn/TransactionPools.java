package io.halcyon.router.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.tenant.FairPool;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.PoolShare;
import io.halcyon.core.tenant.Quota;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.core.tenant.TenantAccounts;
import io.halcyon.core.tenant.WeakValues;
import io.halcyon.router.transact.TransactionsConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What the transactions of a router's tenants share: their number, their write buffers, and the
/// nodes' memory for locks and intents (docs/internals/tenant-pools.md). Thread-safe; never blocks.
final class TransactionPools {
  /// Write buffers may use the heap size divided by this.
  private static final int HEAP_DIVISOR = 4;

  /// A transaction spills when it has buffered the router's limit divided by this.
  private static final int SPILL_DIVISOR = 32;

  /// It also spills at its tenant's limit on memory divided by this.
  private static final int QUOTA_SPILL_DIVISOR = 4;

  private static final long SPILL_BYTES_MAX = 8 << 20;

  /// A transaction may buffer this much beyond its tenant's limit on memory, so that a tenant at
  /// its limit can still change a few rows.
  private static final long BEYOND_QUOTA_BYTES = 64 << 10;

  /// Beyond this many keys in its open transactions, a role's are bulk work.
  private static final long ROLE_KEYS_MAX = 32 << 10;

  private static final long DATABASE_KEYS_MAX = 4 * ROLE_KEYS_MAX;

  private static final Duration RETRY_AFTER = Duration.ofMillis(50);

  private final FairPool open;
  private final FairPool writeBuffers;
  private final FairPool keys = new FairPool(Long.MAX_VALUE);
  private final TenantAccounts accounts;
  private final WeakValues<Tenant, Shares> tenants = new WeakValues<>(Shares::new);

  TransactionPools(TransactionsConfig config, TenantAccounts accounts) {
    this.open = new FairPool(config.openMax());
    // The requests sent at commit need the same amount of memory again.
    this.writeBuffers = new FairPool(MemoryPool.ofHeap(HEAP_DIVISOR, config.bufferedBytesMax()));
    this.accounts = accounts;
  }

  Shares of(Tenant tenant) {
    return tenants.get(tenant);
  }

  TenantAccounts accounts() {
    return accounts;
  }

  long bufferedBytes() {
    return writeBuffers.held();
  }

  /// One tenant's access to the pools.
  final class Shares {
    private final TenantAccount account;
    private final PoolShare transactions;
    private final PoolShare buffers;
    private final PoolShare heldKeys;

    private Shares(Tenant tenant) {
      this.account = accounts.of(tenant);
      this.transactions = open.shareOf(account);
      this.buffers = writeBuffers.memoryOf(account);
      this.heldKeys = keys.shareOf(account);
    }

    TenantAccount account() {
      return account;
    }

    /// Returns why the tenant may not begin a transaction; null if it may.
    ///
    /// @param count the open transactions of the router, including queries without a coordinator
    @Nullable Failure checkOpen(int count) {
      if (transactions.admits(1, open.capacity() - count - 1)) {
        return null;
      }
      return new Failure.Overloaded(
          "the router has %d open transactions of %d (router.transactions.open-max); %s"
              .formatted(count, open.capacity(), FairShare.RESERVE_CLAUSE),
          RETRY_AFTER);
    }

    /// Counts a transaction that has begun, or with -1 one that has finished.
    void addOpen(int count) {
      transactions.pool().forceReserve(count);
    }

    /// Returns how many bytes of writes an SQL transaction buffers before it spills them.
    long spillBytes() {
      return Math.min(
          Math.min(SPILL_BYTES_MAX, writeBuffers.capacity() / SPILL_DIVISOR),
          account.memory().quota().bytesMax() / QUOTA_SPILL_DIVISOR);
    }

    /// Reserves memory for buffered writes.
    ///
    /// @param buffered what the transaction holds already
    /// @return null on success, otherwise the failure
    @Nullable Failure reserve(long bytes, long buffered) {
      if (buffers.pool().tryReserve(bytes)) {
        return null;
      }
      Quota quota = buffers.exceededQuota();
      if (quota == null
          || !buffers.admits(bytes, writeBuffers.capacity() - writeBuffers.held() - bytes)) {
        return new Failure.Overloaded(
            ("the router's transaction write buffers have reached their limit of %d bytes, of which"
                    + " %s: split large ones, or give the router more memory")
                .formatted(writeBuffers.capacity(), FairShare.RESERVE_CLAUSE),
            RETRY_AFTER);
      }
      if (buffered + bytes > BEYOND_QUOTA_BYTES) {
        return new Failure.TxnTooLarge(
            "memory use exceeds " + quota.description() + ": write less in one transaction");
      }
      buffers.pool().forceReserve(bytes);
      return null;
    }

    void free(long bytes) {
      if (bytes != 0) {
        buffers.pool().release(bytes);
      }
    }

    /// Counts keys that a transaction locks or writes, or no longer does if `count` is negative.
    ///
    /// @return whether the tenant holds so many that it must leave the nodes' reserve to others
    boolean addKeys(long count) {
      heldKeys.pool().forceReserve(count);
      return heldKeys.heldByTenant() > ROLE_KEYS_MAX
          || heldKeys.heldByDatabase() > DATABASE_KEYS_MAX;
    }
  }
}
