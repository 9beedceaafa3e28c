package io.halcyon.backup.restore;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.parts.Part;
import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The files of one backup that a restore needs. Tasks refer to them by their position, because
/// their keys may be pinned.
///
/// @param location that of the backup
/// @param id the backup's
/// @param positions in the manifest, ordered by the files' first keys
public record SelectedFiles(String location, String id, List<Integer> positions) {
  static SelectedFiles of(Execution<?> execution, Chain.Link link, Predicate<DataFile> needed) {
    List<DataFile> files = link.manifest().files();
    List<Integer> positions =
        IntStream.range(0, files.size())
            .boxed()
            .filter(position -> needed.test(files.get(position)))
            .sorted(Comparator.comparing(each -> files.get(each).firstKey(), Arrays::compareUnsigned))
            .toList();
    return new SelectedFiles(execution.locate(link.directory()), link.manifest().id(), positions);
  }

  /// @throws BackupException if the location holds another backup by now
  List<DataFile> read(BackupDirectory root) throws IOException {
    BackupDirectory directory = root.at(location);
    Manifest manifest = directory.manifest();
    if (!manifest.id().equals(id)) {
      throw new BackupException(directory.store().place() + " was replaced during the restore");
    }
    return in(manifest);
  }

  List<DataFile> in(Manifest manifest) {
    return Lists.map(positions, manifest.files()::get);
  }

  /// Divides files into consecutive slices of about equal size, several for each process.
  static List<Part.Slice> slices(List<DataFile> files, Execution<?> execution) {
    int wanted = LocalExecution.STEPS * execution.processes();
    long all = files.stream().mapToLong(DataFile::recordBytes).sum();
    List<Part.Slice> slices = new ArrayList<>();
    long before = 0;
    int from = 0;
    for (int file = 0; file < files.size(); file++) {
      before += files.get(file).recordBytes();
      boolean last = file + 1 == files.size();
      if (last
          || before + files.get(file + 1).recordBytes() / 2 >= all / wanted * (slices.size() + 1)) {
        slices.add(new Part.Slice(from, file + 1));
        from = file + 1;
      }
    }
    return slices;
  }

  /// Returns what remains of a slice after its first files.
  static List<Part.Slice> after(Part.Slice slice, int count) {
    int next = slice.from() + count;
    return next < slice.to() ? List.of(new Part.Slice(next, slice.to())) : List.of();
  }
}
