package io.halcyon.node.replica.maintenance;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.replica.state.LogHandle;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.proto.internal.v1.HashReplicaResponse;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.maintenance.StoreHash;
import io.halcyon.raftstorage.engine.maintenance.StoreHasher;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A replica's part in a consistency check of its shard: the snapshot at the log index that the
/// leader requests, its hash, and the last result.
///
/// Request and result are free-form metadata records, which every release can apply. The apply
/// thread only takes the snapshot. Hashing happens in calls of {@link #advance}, so an entry that
/// is replayed, or whose leader is gone, causes no reads.
///
/// Thread-safe.
public final class ReplicaHashes {
  private static final byte[] REQUEST = "hash".getBytes(StandardCharsets.UTF_8);
  private static final byte[] DIVERGENCE = "divergence".getBytes(StandardCharsets.UTF_8);
  private static final byte[] PRESENT = {1};
  private static final int COMMIT_SECONDS_MAX = 15;
  private static final int STEP_BYTES = 512 << 10;
  private static final long CALL_NANOS = Duration.ofSeconds(1).toNanos();

  /// A snapshot that no call has used for this long is released.
  private static final long IDLE_NANOS_MAX = Duration.ofMinutes(1).toNanos();

  private static final class Job {
    private final long index;
    private final StoreHasher hasher;
    private volatile long usedAtNanos;

    /// The time at which the rate limit allows the next step.
    private volatile long dueNanos;

    Job(long index, StoreHasher hasher, long nowNanos) {
      this.index = index;
      this.hasher = hasher;
      this.usedAtNanos = nowNanos;
      this.dueNanos = nowNanos;
    }
  }

  private final ReplicaRole role;
  private final LogHandle logHandle;
  private final HlcClock clock;
  private final InternalWrites internalWrites;
  private final Duration retryWindow;
  private final AtomicReference<@Nullable Job> latest = new AtomicReference<>();
  private volatile String divergence = "";

  public ReplicaHashes(
      ReplicaRole role,
      LogHandle logHandle,
      HlcClock clock,
      InternalWrites internalWrites,
      Duration retryWindow) {
    this.role = role;
    this.logHandle = logHandle;
    this.clock = clock;
    this.internalWrites = internalWrites;
    this.retryWindow = retryWindow;
  }

  /// Handles an applied metadata record. Called by the apply thread, before the next entry is
  /// applied.
  public void applied(long index, byte[] name, byte[] value, ShardStore store) {
    if (Arrays.equals(name, REQUEST)) {
      StoreHasher hasher = store.hasher(() -> clock.physical().millis() - retryWindow.toMillis());
      Job replaced = latest.getAndSet(new Job(index, hasher, clock.physical().monotonicNanos()));
      if (replaced != null) {
        // Closing waits for a step in progress.
        Thread.startVirtualThread(replaced.hasher::close);
      }
    } else if (Arrays.equals(name, DIVERGENCE)) {
      divergence = new String(value, StandardCharsets.UTF_8);
    }
  }

  /// Reloads the state from a new store. The previous store has released its snapshots.
  public void restored(ShardStore store) {
    latest.set(null);
    byte[] stored = store.meta(DIVERGENCE);
    divergence = stored == null ? "" : new String(stored, StandardCharsets.UTF_8);
  }

  /// Makes every replica take a snapshot at the same log index, and returns that index. For the
  /// leader; blocks.
  ///
  /// @throws HalcyonException with `NotLeader` if the entry was not committed
  public long request() {
    commit(REQUEST, PRESENT);
    Job job = latest.get();
    if (job == null) {
      throw new HalcyonException(role.notLeader());
    }
    return job.index;
  }

  /// Returns how the replicas differed when they were last compared; empty if they did not.
  public String divergence() {
    return divergence;
  }

  /// Replicates what {@link #divergence} returns. For the leader; blocks.
  ///
  /// @throws HalcyonException with `NotLeader` if the entry was not committed
  public void recordDivergence(String text) {
    if (!text.equals(divergence)) {
      commit(DIVERGENCE, text.getBytes(StandardCharsets.UTF_8));
    }
  }

  private void commit(byte[] name, byte[] value) {
    if (!internalWrites
        .putMeta(name, value)
        .completeOnTimeout(false, COMMIT_SECONDS_MAX, TimeUnit.SECONDS)
        .join()) {
      throw new HalcyonException(role.notLeader());
    }
  }

  /// Hashes the snapshot at `index` for up to a second. Blocks.
  ///
  /// @throws HalcyonException if the store cannot be read
  public HashReplicaResponse advance(long index, long bytesPerSecond) {
    // Read in this order: an entry counts as applied only after its snapshot has been taken.
    boolean applied = logHandle.get().status().appliedIndex() >= index;
    Job job = latest.get();
    if (job == null || job.index != index) {
      return state(applied ? HashReplicaResponse.State.MISSED : HashReplicaResponse.State.BEHIND);
    }
    long now = clock.physical().monotonicNanos();
    long end = now + CALL_NANOS;
    job.usedAtNanos = now;
    for (;
        job.hasher.result().isEmpty() && now - end < 0;
        now = clock.physical().monotonicNanos()) {
      if (job.dueNanos - now > 0) {
        LockSupport.parkNanos(Math.min(job.dueNanos - now, end - now));
      } else {
        job.dueNanos = now + (long) (job.hasher.step(STEP_BYTES) * 1e9 / bytesPerSecond);
      }
    }
    return job.hasher
        .result()
        .map(ReplicaHashes::done)
        .orElse(state(HashReplicaResponse.State.HASHING));
  }

  /// Releases a snapshot that the leader has stopped polling.
  public void releaseIdle() {
    Job job = latest.get();
    if (job != null
        && clock.physical().monotonicNanos() - job.usedAtNanos > IDLE_NANOS_MAX
        && latest.compareAndSet(job, null)) {
      job.hasher.close();
    }
  }

  private static HashReplicaResponse state(HashReplicaResponse.State state) {
    return HashReplicaResponse.newBuilder().setState(state).build();
  }

  private static HashReplicaResponse done(StoreHash hash) {
    HashReplicaResponse.Builder response =
        HashReplicaResponse.newBuilder()
            .setState(HashReplicaResponse.State.DONE)
            .putAllFirstCompleteBuckets(hash.firstCompleteBuckets());
    for (StoreHash.Part part : hash.parts()) {
      response
          .addPartsBuilder()
          .setFamily(part.family())
          .setBucket(part.bucket())
          .setRecords(part.records())
          .setSha256(part.sha256());
    }
    return response.build();
  }

  /// Returns the hash in a response that is `DONE`.
  public static StoreHash hashOf(HashReplicaResponse done) {
    return new StoreHash(
        done.getPartsList().stream()
            .map(part ->
                new StoreHash.Part(
                    part.getFamily(), part.getBucket(), part.getRecords(), part.getSha256()))
            .toList(),
        done.getFirstCompleteBucketsMap());
  }
}
