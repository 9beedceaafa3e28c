package io.halcyon.router.transact;

import io.halcyon.core.config.Describe;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import java.time.Duration;

/// Settings of transactions, prefix `router.transactions`.
///
/// @param sessionsMax sessions open at a time, at most
/// @param openMax transactions in progress at a time, at most, those included whose intents are
///   being resolved
/// @param pipelinedMax requests of one session that are taken before earlier ones are answered
/// @param writesMax keys that one transaction may write
/// @param writeBytesMax bytes of keys and values that one transaction may write
/// @param bufferedBytesMax bytes of keys and values buffered by all transactions together, at most
/// @param readSpansMax reads of one transaction that are validated one by one; more are validated
///   as one range
/// @param restartsMax how often a transaction may restart
/// @param idleTimeout longest silence of a key-value session whose transaction holds locks
/// @param lifetime longest life of a transaction that writes or locks
/// @param readLifetime longest life of one until then
/// @param holdAfter age of a snapshot from which on nodes are told to keep what it reads
/// @param retryWindow how long nodes remember outcomes; older requests are refused at once
/// @param stalenessMax a read that may be staler than this is not given anything staler
/// @param heartbeat how often the anchor is told that this router lives
/// @param callTimeout how long a shard's leader is looked for before a request is sent again
@Describe("Transactions.")
public record TransactionsConfig(
    @Describe("Maximum concurrent transaction sessions.") int sessionsMax,
    @Describe("Maximum open transactions, including those whose intents are being resolved.")
        int openMax,
    @Describe("Maximum pipelined requests per session.") int pipelinedMax,
    @Describe("Keys that one transaction may write.") int writesMax,
    @Describe("Bytes of keys and values that one transaction may write.") long writeBytesMax,
    @Describe(
            "Maximum bytes of keys and values buffered by all transactions; capped at a "
                + "quarter of the heap. An SQL transaction spills to disk beyond 1/32 of it, or 8 MiB.")
        long bufferedBytesMax,
    @Describe(
            "Reads of one transaction that are validated one by one; more are validated as one range.")
        int readSpansMax,
    @Describe("Maximum restarts of a transaction.") int restartsMax,
    @Describe("Idle timeout of a key-value transaction that holds locks.") Duration idleTimeout,
    @Describe(
            "Maximum duration of a transaction that writes or locks. In SQL it counts from "
                + "the first lock, from the commit, or from when the transaction has written 1/64 "
                + "of its write limit or 4 MiB. "
                + "Capped by `read-lifetime`.")
        Duration lifetime,
    @Describe(
            "Maximum duration of a transaction before it writes or locks; the MVCC versions "
                + "that it reads are retained. At most one day.")
        Duration readLifetime,
    @Describe(
            "Snapshot age at which the router sets a protected timestamp for it, also for "
                + "backups, feeds and scans. Must be well below `node.replica.gc-window`.")
        Duration holdAfter,
    @Describe(
            "How long nodes keep request outcomes for deduplication; older requests are "
                + "rejected.")
        Duration retryWindow,
    @Describe("Upper limit on the staleness of a bounded-staleness read.") Duration stalenessMax,
    @Describe("Interval between transaction heartbeats to the anchor's shard.") Duration heartbeat,
    @Describe(
            "How long to look for a shard's leader before a request is resent. A request stays with a"
                + " leader that is merely slow.")
        Duration callTimeout) {
  public static final TransactionsConfig DEFAULT =
      new TransactionsConfig(
          10_000,
          20_000,
          64,
          50_000_000,
          16L << 30,
          256L << 20,
          CoordinatorConfig.DEFAULT.readSpansMax(),
          CoordinatorConfig.DEFAULT.restartsMax(),
          Duration.ofMillis(CoordinatorConfig.DEFAULT.idleTimeoutMillis()),
          Duration.ofMillis(CoordinatorConfig.DEFAULT.lifetimeMillis()),
          Duration.ofMillis(CoordinatorConfig.DEFAULT.readLifetimeMillis()),
          Duration.ofSeconds(30),
          Duration.ofMinutes(10),
          Duration.ofSeconds(10),
          Duration.ofMillis(CoordinatorConfig.DEFAULT.heartbeatMillis()),
          Duration.ofSeconds(3));

  public TransactionsConfig {
    positive("sessions-max", sessionsMax);
    positive("open-max", openMax);
    positive("pipelined-max", pipelinedMax);
    positive("writes-max", writesMax);
    positive("read-spans-max", readSpansMax);
    positive("write-bytes-max", writeBytesMax);
    positive("buffered-bytes-max", bufferedBytesMax);
    positive("idle-timeout", idleTimeout.toMillis());
    positive("lifetime", lifetime.toMillis());
    positive("heartbeat", heartbeat.toMillis());
    positive("call-timeout", callTimeout.toMillis());
    if (restartsMax < 0) {
      throw new IllegalArgumentException(
          "router.transactions.restarts-max must not be negative: " + restartsMax);
    }
    if (stalenessMax.isNegative()) {
      throw new IllegalArgumentException(
          "router.transactions.staleness-max must not be negative: " + stalenessMax);
    }
    if (readLifetime.toMillis() < 1 || readLifetime.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "router.transactions.read-lifetime must be from 1ms to 24h: " + readLifetime);
    }
    if (holdAfter.compareTo(Duration.ofMillis(500)) < 0) {
      throw new IllegalArgumentException(
          "router.transactions.hold-after must be at least 500ms: " + holdAfter);
    }
    if (retryWindow.compareTo(lifetime) <= 0 && retryWindow.compareTo(Duration.ofSeconds(10)) < 0) {
      throw new IllegalArgumentException(
          "router.transactions.retry-window must exceed lifetime or be at least 10s: "
              + retryWindow);
    }
  }

  private static void positive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(
          "router.transactions." + name + " must be positive: " + value);
    }
  }

  /// Returns the lifetime of a transaction whose request shards forget after the retry window.
  public Duration unprotectedLifetime() {
    return lifetime.compareTo(retryWindow) < 0 ? lifetime : retryWindow.dividedBy(2);
  }

  /// Returns the settings of one transaction.
  ///
  /// @param idleMillis 0, or more than allowed: as configured; likewise `lifeMillis`
  public CoordinatorConfig coordinator(long lockMillis, long idleMillis, long lifeMillis) {
    return settings(lockMillis, limited(idleMillis, idleTimeout), lifeMillis);
  }

  /// Returns the settings of an SQL session's transaction. It has no idle timeout: only the session
  /// knows whether it is idle, and enforces `idle_in_transaction_session_timeout`.
  public CoordinatorConfig ofSession(long lockMillis) {
    return settings(lockMillis, Long.MAX_VALUE, 0);
  }

  private CoordinatorConfig settings(long lockMillis, long idleMillis, long lifeMillis) {
    CoordinatorConfig base = CoordinatorConfig.DEFAULT;
    return new CoordinatorConfig(
        writesMax,
        writeBytesMax,
        readSpansMax,
        restartsMax,
        heartbeat.toMillis(),
        base.patienceMillis(),
        lockMillis,
        idleMillis,
        Math.min(limited(lifeMillis, lifetime), readLifetime.toMillis()),
        limited(lifeMillis, readLifetime),
        base.restMillis(),
        base.pieceKeysMax(),
        base.batchedKeysMax(),
        base.batchKeysMin(),
        base.pieceBytesMax(),
        base.movesMax(),
        base.locksInOrderMax(),
        base.piecesAheadMax());
  }

  private static long limited(long wanted, Duration most) {
    return wanted <= 0 ? most.toMillis() : Math.min(wanted, most.toMillis());
  }
}
