package io.halcyon.backup.restore;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.parts.Pace;
import io.halcyon.backup.parts.Part;
import io.halcyon.backup.parts.Task;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.core.key.Hashes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// Loads the changes of a continuous backup's log. A key's changes must be applied in order, so
/// each part reads the whole log, and loads the keys of one hash partition.
///
/// @param location that of the log; see {@link LogReplay} for it and the next four
@JsonTypeName("replay")
public record ReplayTask(
    String location,
    String clusterId,
    List<Segment> segments,
    long from,
    long to,
    int partitions,
    RestoreFilter filter)
    implements Task<Loads> {
  /// How many bytes of changes are sorted at a time, and reduced to the last change of each key.
  private static final long CHANGE_BYTES_MAX =
      Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 16);

  private static final int PARTITIONS_MAX = 8;
  private static final int PROGRESS_INTERVAL_RECORDS = 10_000;

  static void replay(Execution<Loads> execution, LogReplay log, RestoreFilter filter)
      throws IOException, InterruptedException {
    int partitions = Math.min(execution.processes(), PARTITIONS_MAX);
    execution.run(
        new ReplayTask(
            execution.locate(log.log()),
            log.clusterId(),
            log.segments(),
            log.from(),
            log.to(),
            partitions,
            filter),
        IntStream.range(0, partitions).mapToObj(each -> new Part.Slice(each, each + 1)).toList(),
        0);
  }

  @Override
  public Work<Loads> open(BackupDirectory root) {
    LogReplay log = new LogReplay(root.at(location), clusterId, segments, from, to);
    return (part, cluster, pace) -> {
      int partition = ((Part.Slice) part).from();
      LatestRecords changes = new LatestRecords();
      AtomicLong read = new AtomicLong();
      AtomicLong written = new AtomicLong();
      log.forEach(record -> {
        int hash = Hashes.of(record.buffer(), record.keyOffset(), record.keyLength());
        if (Math.floorMod(hash, partitions) == partition && filter.contains(record)) {
          changes.put(record);
        }
        if (changes.bytes() >= CHANGE_BYTES_MAX) {
          written.addAndGet(load(changes, cluster, pace));
        }
        if (read.incrementAndGet() % PROGRESS_INTERVAL_RECORDS == 0) {
          pace.advance(0, 0);
        }
      });
      return new Step(List.of(), null, written.get() + load(changes, cluster, pace));
    };
  }

  /// Returns when all changes are committed, because the next ones may have the same keys.
  private long load(LatestRecords changes, Loads cluster, Pace pace) throws InterruptedException {
    try (var load = new FilteredLoad(cluster.load(false), filter, pace)) {
      changes.drain(load::add);
      return load.finish();
    }
  }
}
