package io.halcyon.raftstorage.ratis.rpc;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// Records for each group the commit index that its leader reported a moment ago. A follower that
/// keeps up has applied that index. Lag is measured in time, not entries, because an entry ranges
/// from a hundred bytes to megabytes. Thread-safe.
final class LeaderCommitTracker {
  private static final long PERIOD_NANOS = Duration.ofSeconds(1).toNanos();

  private record CommitSample(long due, long next, long nextNanos) {}

  private final Map<ByteString, CommitSample> groups = new ConcurrentHashMap<>();

  void note(ByteString group, long commitIndex, long nowNanos) {
    CommitSample sample = groups.get(group);
    long age = sample == null ? Long.MAX_VALUE : nowNanos - sample.nextNanos();
    if (age >= PERIOD_NANOS) {
      // After a gap in the appends, the earlier report is too old to use.
      long due = sample == null || age > 2 * PERIOD_NANOS ? commitIndex : sample.next();
      groups.put(group, new CommitSample(due, commitIndex, nowNanos));
    }
  }

  /// Returns the entry that should have been applied by now; 0 if none is known.
  long due(RaftGroupId group) {
    CommitSample sample = groups.get(group.toByteString());
    return sample == null ? 0 : sample.due();
  }
}
