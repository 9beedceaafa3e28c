package io.halcyon.backup.create;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.LeasedKeys;
import io.halcyon.backup.format.BackupClaim;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileWriter;
import io.halcyon.backup.parts.Pace;
import io.halcyon.backup.parts.Part;
import io.halcyon.backup.parts.Task;
import io.halcyon.backup.parts.TokenExports;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Exports key ranges at one timestamp. Each step writes one file under a new random name, so a
/// process that has lost its part overwrites nothing.
///
/// @param location that of the backup
/// @param claim the id of its {@link BackupClaim}
/// @param ranges disjoint and ascending
/// @param objects the ids to which the catalog, which is then the first range, is limited; empty
///   for all
/// @param fileBytes a file ends with the page in which its records reach this size
@JsonTypeName("export")
public record ExportTask(
    String location,
    long claim,
    long at,
    List<Range> ranges,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Integer> objects,
    LeasedKeys leased,
    long fileBytes)
    implements Task<Exports> {
  /// @param since 0 for all keys; else only those that were written or deleted after it
  public record Range(KeyRange keys, long since) {}

  public ExportTask {
    // The field is absent if there are none.
    objects = objects == null ? List.of() : List.copyOf(objects);
  }

  @Override
  public Work<Exports> open(BackupDirectory root) throws IOException {
    BackupDirectory target = root.at(location);
    new BackupClaim(target, claim).requireHeld();
    return new Work<>() {
      @Override
      public Step step(Part part, Exports cluster, Pace pace)
          throws IOException, InterruptedException {
        return writeFile(target, (Part.Tokens) part, new TokenExports(cluster), pace);
      }

      @Override
      public void discard(Step step) throws IOException {
        DataFile file = step.file();
        if (file != null) {
          target.remove(file);
        }
      }
    };
  }

  private Step writeFile(BackupDirectory target, Part.Tokens first, TokenExports exports, Pace pace)
      throws IOException, InterruptedException {
    String name = "s%s-%016x.records".formatted(first.shard(), Randomness.identity());
    try (RecordFileWriter writer = target.write(name, first.shard())) {
      List<Part.Tokens> rest = List.of(first);
      do {
        rest = writePage(rest.getFirst(), exports, target, writer, pace);
      } while (rest.size() == 1 && writer.recordBytes() < fileBytes && !pace.isCheckpointDue());
      DataFile file = writer.recordBytes() > 0 ? writer.finish() : null;
      return new Step(rest, file, file == null ? 0 : file.records());
    }
  }

  private List<Part.Tokens> writePage(
      Part.Tokens part,
      TokenExports exports,
      BackupDirectory target,
      RecordFileWriter writer,
      Pace pace)
      throws IOException, InterruptedException {
    int index = rangeOf(part.resume());
    Range range = ranges.get(index);
    TokenExports.Page page =
        exports.page(
            part,
            TokenExports.request(range.keys(), at)
                .setSinceTimestamp(range.since())
                .addAllObjectIds(index == 0 ? objects : List.of())
                .setLimitBytes(pace.pageBytes())
                .setPlace(target.store().place())
                .build());
    writer.block(leased.copy(page.records()));
    pace.advance(page.count(), page.records().length);
    return page.rest().isEmpty() && index + 1 < ranges.size()
        ? List.of(part.resumingAt(ranges.get(index + 1).keys().start(), 0))
        : page.rest();
  }

  private int rangeOf(byte[] key) {
    int found =
        Collections.binarySearch(
            ranges,
            new Range(new KeyRange(key, key), 0),
            Comparator.comparing(range -> range.keys().start(), Arrays::compareUnsigned));
    return found >= 0 ? found : -found - 2;
  }
}
