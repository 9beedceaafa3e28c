package io.halcyon.backup.restore;

import io.halcyon.backup.Tasks;
import io.halcyon.backup.Watcher;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Reads the files of a chain in full and verifies their checksums. Used by one thread.
public final class Verification {
  private static final int FILES_AT_ONCE = 4;

  private final Chain chain;
  private final Predicate<DataFile> needed;
  private final Watcher watcher;
  private final AtomicLong records = new AtomicLong();

  /// @param needed selects the files to read
  public Verification(Chain chain, Predicate<DataFile> needed, Watcher watcher) {
    this.chain = chain;
    this.needed = needed;
    this.watcher = watcher;
  }

  /// Returns the number of records verified.
  ///
  /// @throws io.halcyon.backup.BackupException if a file is damaged or missing; the message names
  ///   the file
  public long run() throws IOException, InterruptedException {
    double all = Math.max(1, chain.records());
    List<Callable<Boolean>> reads = new ArrayList<>();
    for (Chain.Link link : chain.links()) {
      for (DataFile file : link.manifest().files().stream().filter(needed).toList()) {
        reads.add(() -> {
          read(link, file);
          return true;
        });
      }
    }
    var _ =
        Tasks.run(
            reads,
            FILES_AT_ONCE,
            () -> {
              long done = records.get();
              watcher.at(done, done / all);
            });
    return records.get();
  }

  private void read(Chain.Link link, DataFile file) throws IOException {
    try (RecordFileReader reader = RecordFileReader.open(link.directory(), file)) {
      long before = 0;
      while (reader.block().length > 0) {
        records.addAndGet(reader.records() - before);
        before = reader.records();
      }
    }
  }
}
