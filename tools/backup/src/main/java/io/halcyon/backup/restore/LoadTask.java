package io.halcyon.backup.restore;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.parts.Part;
import io.halcyon.backup.parts.Task;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.util.List;

/// Loads the files of one backup. No two have a key in common, so they may be loaded in any order.
/// A step merges a few neighbours, and different parts have mostly different key ranges, so that
/// the stores get long sorted runs.
///
/// @param full whether no key has been loaded before
@JsonTypeName("load")
public record LoadTask(SelectedFiles backup, boolean full, RestoreFilter filter)
    implements Task<Loads> {
  /// Each file takes some megabytes of memory while it is read.
  private static final int FILES_MERGED_MAX = 4;

  @Override
  public Work<Loads> open(BackupDirectory root) throws IOException {
    BackupDirectory directory = root.at(backup.location());
    List<DataFile> files = backup.read(root);
    return (part, cluster, pace) -> {
      Part.Slice slice = (Part.Slice) part;
      int count = Math.min(FILES_MERGED_MAX, slice.to() - slice.from());
      List<DataFile> merged = files.subList(slice.from(), slice.from() + count);
      try (var records = new MergedRecords(directory, Lists.map(merged, List::of));
          var load = new FilteredLoad(cluster.load(full), filter, pace)) {
        for (RecordReader record = records.next(); record != null; record = records.next()) {
          load.add(record);
        }
        return new Step(SelectedFiles.after(slice, count), null, load.finish());
      }
    };
  }
}
