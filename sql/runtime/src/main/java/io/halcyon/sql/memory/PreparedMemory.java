package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.tenant.FairPool;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.PoolShare;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.core.tenant.TenantAccounts;
import io.halcyon.sql.error.SqlError;

/// The memory pool for the state that a process's sessions retain between requests: prepared
/// statements, portals, settings and savepoints. A session uses it {@linkplain #of as its tenant}.
/// Thread-safe.
public final class PreparedMemory {
  /// A reservation gets this much even if the pool is full.
  private static final long GUARANTEED_BYTES = 64 << 10;

  private static final int STATEMENT_BYTES = 1 << 10;

  /// The cost of a word in the syntax tree and the bound tree.
  private static final int WORD_BYTES = 80;

  /// The cost of a character in the text, and in the literals of both trees.
  private static final int CHARACTER_BYTES = 3;

  /// Replay logs may take this part of the limit in addition. They have a pool of their own, since
  /// a full one only stops replays and must not fail a statement.
  private static final int REPLAY_DIVISOR = 4;

  /// The same for the cached statements of routines, which are bound again if they do not fit.
  private static final int CACHE_DIVISOR = 8;

  private final Pools pools;
  private final PoolShare share;
  private final MemoryPool pool;
  private final MemoryPool replayPool;
  private final MemoryPool cachePool;

  private record Pools(
      FairPool retained, FairPool replay, FairPool cache, TenantAccounts accounts) {}

  /// The purpose of a reservation, for its error message.
  public enum Use {
    STATEMENTS(
        "prepared statements and cursors", "DEALLOCATE or CLOSE some, let the driver cache fewer"),
    SETTINGS("settings and savepoints", "RESET large settings, RELEASE savepoints");

    private final String what;
    private final String remedy;

    Use(String what, String remedy) {
      this.what = what;
      this.remedy = remedy;
    }
  }

  public PreparedMemory(long bytesMax) {
    this(bytesMax, new TenantAccounts());
  }

  /// @param accounts in which the memory also counts
  public PreparedMemory(long bytesMax, TenantAccounts accounts) {
    this(
        new Pools(
            new FairPool(bytesMax),
            new FairPool(bytesMax / REPLAY_DIVISOR),
            new FairPool(bytesMax / CACHE_DIVISOR),
            accounts),
        Tenant.SYSTEM);
  }

  private PreparedMemory(Pools pools, Tenant tenant) {
    TenantAccount account = pools.accounts().of(tenant);
    this.pools = pools;
    this.share = pools.retained().memoryOf(account);
    this.pool = share.pool();
    this.replayPool = pools.replay().memoryOf(account).pool();
    this.cachePool = pools.cache().memoryOf(account).pool();
  }

  /// Returns a pool of a quarter of the heap.
  public static PreparedMemory ofHeap(TenantAccounts accounts) {
    return new PreparedMemory(Runtime.getRuntime().maxMemory() / 4, accounts);
  }

  /// Like {@link #ofHeap(TenantAccounts)}, with accounts of its own.
  public static PreparedMemory ofHeap() {
    return ofHeap(new TenantAccounts());
  }

  /// Returns the same pools for a session of a tenant.
  public PreparedMemory of(Tenant tenant) {
    return new PreparedMemory(pools, tenant);
  }

  /// Estimates the size of a prepared statement, without the expansion of views and `*`.
  public static long estimate(String sql) {
    return estimate(sql, 0, sql.length());
  }

  /// Like {@link #estimate(String)}, for a statement within a script.
  public static long estimate(String sql, int start, int end) {
    long words = 0;
    boolean quoted = false;
    boolean inWord = false;
    for (int i = start; i < end; i++) {
      char c = sql.charAt(i);
      quoted ^= c == '\'';
      boolean part = quoted || c == '_' || Character.isLetterOrDigit(c);
      words += (part ? !inWord : c > ' ') ? 1 : 0;
      inWord = part;
    }
    return STATEMENT_BYTES + WORD_BYTES * words + (long) CHARACTER_BYTES * (end - start);
  }

  /// Returns the pool for what transactions retain for their replay.
  public MemoryPool replayPool() {
    return replayPool;
  }

  /// Returns the pool for the statements that sessions cache for their routines.
  public MemoryPool cachePool() {
    return cachePool;
  }

  /// Returns how many bytes are reserved.
  public long bytes() {
    return pool.bytes();
  }

  /// Returns an empty reservation, to be changed with {@link #resize}.
  public MemoryReservation newReservation() {
    return pool.newReservation();
  }

  /// Grows or shrinks a reservation to `size` bytes.
  ///
  /// @throws SqlError 53200 if the pool is full
  public void resize(MemoryReservation reservation, long size, Use use) {
    if (!tryResize(reservation, size)) {
      TenantMemory.requireWithinQuota(share, use.what);
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for " + use.what)
          .withDetail(
              "Prepared statements, settings and savepoints of all sessions of this router may take %d bytes; this session's %s take %d. %s"
                  .formatted(
                      pool.bytesMax(), use.what, reservation.bytes(), FairShare.RESERVE_NOTE))
          .withHint(use.remedy + ", or increase the router's heap: they may use a quarter of it.");
    }
  }

  /// Like {@link #resize}, but returns false if the pool is full.
  public boolean tryResize(MemoryReservation reservation, long size) {
    return reservation.tryResize(size, GUARANTEED_BYTES);
  }
}
