package io.halcyon.raftstorage.ratis;

import io.halcyon.core.hlc.PhysicalClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.datastream.SupportedDataStreamType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// Translates {@link RaftConfig} into Ratis's properties.
///
/// Many of Ratis's defaults are wrong for a database: storage in a temporary directory, no purging,
/// short election timeouts, and much memory per group. Every relevant property is therefore set
/// explicitly, and {@link #check} asserts the safety-critical ones at startup.
final class RatisProperties {
  private static final int WRITE_BUFFER_MARGIN = 64 * 1024;

  /// Ratis preallocates this much of a log file with zeros, so that most syncs need not write the
  /// file's length. The zeros are written to disk too, so a sync of large entries drops most.
  private static final long PREALLOCATED_BYTES = 128 * 1024;

  private static final int FORCE_SYNC_ENTRIES = 4096;
  private static final int STAGING_GAP_ENTRIES = 1000;
  private static final TimeDuration RETRY_CACHE = TimeDuration.ONE_SECOND;

  private RatisProperties() {}

  /// Returns the properties of a server without storage: see {@link #useStorage}.
  static RaftProperties of(RaftConfig config, Path emptyDirectory) {
    var properties = new RaftProperties();
    RaftConfigKeys.DataStream.setType(properties, SupportedDataStreamType.DISABLED);
    useStorage(properties, emptyDirectory);
    timing(properties, config);
    log(properties, config);
    bounds(properties, config);
    snapshots(properties);
    check(properties);
    return properties;
  }

  /// Sets the log directory for groups that are added from now on.
  static void useStorage(RaftProperties properties, Path directory) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    RaftServerConfigKeys.setRemovedGroupsDir(
        properties, directory.resolveSibling("removed").toFile());
  }

  /// Sets the groups' values of two properties that also configure the server's pause monitor, once
  /// that is built. The monitor thus logs only long pauses, and makes no leader step down. The log
  /// bound keeps a deposed leader harmless (C1), and a process that lacks CPU would hold an
  /// election after each garbage collection.
  static void useGroupPauses(RaftProperties properties, RaftConfig config) {
    RaftServerConfigKeys.setSleepDeviationThreshold(
        properties, RaftServerConfigKeys.SLEEP_DEVIATION_THRESHOLD_DEFAULT);
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, time(config.stepDownWait()));
  }

  /// Stretches the timeout of a group's first election, which Ratis reads again for each attempt.
  static void stretchFirstElection(
      RaftProperties properties, RaftConfig config, PhysicalClock clock) {
    long nanos = clock.stretch(config.electionTimeoutMax().dividedBy(2).toNanos());
    Rpc.setFirstElectionTimeoutMax(properties, time(Duration.ofNanos(nanos)));
  }

  private static void timing(RaftProperties properties, RaftConfig config) {
    Duration min = config.electionTimeoutMin();
    Duration max = config.electionTimeoutMax();
    Rpc.setTimeoutMin(properties, time(min));
    Rpc.setTimeoutMax(properties, time(max));
    // A new or restarted cluster has no leader to wait for.
    Rpc.setFirstElectionTimeoutMin(properties, time(min.multipliedBy(3).dividedBy(10)));
    Rpc.setFirstElectionTimeoutMax(properties, time(max.dividedBy(2)));
    Rpc.setRequestTimeout(properties, time(config.requestTimeout()));
    Rpc.setSlownessTimeout(properties, time(max.multipliedBy(5)));
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
    // The server reads these two once, for its pause monitor: see useGroupPauses.
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, time(max));
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, time(config.pauseMax()));
    RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, false);
    RaftServerConfigKeys.Notification.setNoLeaderTimeout(properties, time(max));
    RaftServerConfigKeys.setCloseThreshold(properties, time(config.pauseMax()));
    RaftServerConfigKeys.setStagingTimeout(properties, time(max.multipliedBy(5)));
    RaftServerConfigKeys.setStagingCatchupGap(properties, STAGING_GAP_ENTRIES);
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.DEFAULT);
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
  }

  private static void log(RaftProperties properties, RaftConfig config) {
    Log.setUseMemory(properties, false);
    Log.setUnsafeFlushEnabled(properties, false);
    // Asynchronous flush marks unsynced entries as flushed and ignores a failed fsync.
    Log.setAsyncFlushEnabled(properties, false);
    Log.setLogMetadataEnabled(properties, false);
    Log.setForceSyncNum(properties, FORCE_SYNC_ENTRIES);
    Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(config.segmentBytes()));
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf(preallocatedBytes(config)));
    Log.setSegmentCacheNumMax(properties, config.cachedSegments());
    Log.setSegmentCacheSizeMax(
        properties, SizeInBytes.valueOf(Math.max(config.cacheBytes(), config.segmentBytes())));
    Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(config.entryBytesMax() + WRITE_BUFFER_MARGIN));
    Log.setPurgeGap(properties, 1);
    Log.setPurgePreservationLogNum(properties, 0);
    Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(config.entryBytesMax()));
    Log.Appender.setWaitTimeMin(properties, TimeDuration.ONE_MILLISECOND);
    Log.Appender.setInstallSnapshotEnabled(properties, false);
  }

  static long preallocatedBytes(RaftConfig config) {
    return Math.min(PREALLOCATED_BYTES, config.segmentBytes() / 2);
  }

  private static void bounds(RaftProperties properties, RaftConfig config) {
    RaftServerConfigKeys.Write.setElementLimit(properties, config.pendingEntriesMax());
    RaftServerConfigKeys.Write.setByteLimit(
        properties, SizeInBytes.valueOf(config.pendingBytesMax()));
    RaftServerConfigKeys.Watch.setElementLimit(properties, 1);
    Log.setQueueElementLimit(properties, 2 * config.pendingEntriesMax());
    Log.setQueueByteLimit(properties, SizeInBytes.valueOf(config.pendingBytesMax()));
    // Halcyon deduplicates retries by its own request ids (T3), and never reuses a call id.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, RETRY_CACHE);
    RaftServerConfigKeys.Read.ReadAfterWriteConsistent.setWriteIndexCacheExpiryTime(
        properties, RETRY_CACHE);
  }

  /// Ratis would purge by the count of entries alone: see {@link LogRetention}.
  private static void snapshots(RaftProperties properties) {
    Snapshot.setAutoTriggerEnabled(properties, false);
    Snapshot.setTriggerWhenStopEnabled(properties, false);
    Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    Snapshot.setCreationGap(properties, 1);
  }

  /// Asserts the properties on which acknowledged writes depend, reading them as Ratis does.
  static void check(RaftProperties properties) {
    require(!Log.useMemory(properties), Log.USE_MEMORY_KEY);
    require(!Log.unsafeFlushEnabled(properties), Log.UNSAFE_FLUSH_ENABLED_KEY);
    require(!Log.asyncFlushEnabled(properties), Log.ASYNC_FLUSH_ENABLED_KEY);
    require(
        Log.corruptionPolicy(properties) == Log.CorruptionPolicy.EXCEPTION,
        Log.CORRUPTION_POLICY_KEY);
    require(
        !Log.Appender.installSnapshotEnabled(properties),
        Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY);
    require(
        Log.writeBufferSize(properties).getSize()
            >= Log.Appender.bufferByteLimit(properties).getSize() + 8,
        Log.WRITE_BUFFER_SIZE_KEY);
    require(
        RaftServerConfigKeys.LeaderElection.preVote(properties),
        RaftServerConfigKeys.LeaderElection.PRE_VOTE_KEY);
  }

  private static void require(boolean condition, String key) {
    if (!condition) {
      throw new IllegalStateException("the Raft server would run with an unsafe value of " + key);
    }
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
