package io.halcyon.backup.restore;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileReader;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.parts.Part;
import io.halcyon.backup.parts.Task;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Reads files in full and verifies their checksums, one in each step.
@JsonTypeName("verify")
public record VerifyTask(List<SelectedFiles> backups) implements Task<Object> {
  /// Stands for the cluster of an execution that only verifies.
  public static final Object NO_CLUSTER = new Object();

  /// Verifies the files of a chain.
  ///
  /// @throws io.halcyon.backup.BackupException if a file is damaged or missing; the message names
  ///   the file
  public static void verify(Execution<?> execution, Chain chain, Predicate<DataFile> needed)
      throws IOException, InterruptedException {
    List<SelectedFiles> backups = new ArrayList<>();
    List<DataFile> files = new ArrayList<>();
    for (Chain.Link link : chain.links()) {
      backups.add(SelectedFiles.of(execution, link, needed));
      files.addAll(backups.getLast().in(link.manifest()));
    }
    execution.run(
        new VerifyTask(backups),
        SelectedFiles.slices(files, execution),
        files.stream().mapToLong(DataFile::records).sum());
  }

  @Override
  public Work<Object> open(BackupDirectory root) throws IOException {
    record Located(BackupDirectory directory, DataFile file) {}
    List<Located> files = new ArrayList<>();
    for (SelectedFiles backup : backups) {
      BackupDirectory directory = root.at(backup.location());
      backup.read(root).forEach(file -> files.add(new Located(directory, file)));
    }
    return (part, _, pace) -> {
      Part.Slice slice = (Part.Slice) part;
      Located next = files.get(slice.from());
      try (RecordFileReader reader = RecordFileReader.open(next.directory(), next.file())) {
        long before = 0;
        for (byte[] block = reader.block(); block.length > 0; block = reader.block()) {
          pace.advance(reader.records() - before, block.length);
          before = reader.records();
        }
      }
      return new Step(SelectedFiles.after(slice, 1), null, 0);
    };
  }
}
