package io.halcyon.backup.create;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileReader;
import io.halcyon.backup.format.RecordFileWriter;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The files of a backup in progress. The files of each shard are in key order. Thread-safe.
final class WrittenFiles {
  private final BackupDirectory target;

  // Guarded by this object's lock.
  private final List<DataFile> files = new ArrayList<>();
  private final Map<Integer, Integer> numbers = new HashMap<>();

  WrittenFiles(BackupDirectory target) {
    this.target = target;
  }

  /// Creates the next file of a shard.
  RecordFileWriter begin(int shard) throws IOException {
    return target.write(name(shard), shard);
  }

  private synchronized String name(int shard) {
    int number = numbers.merge(shard, 1, Integer::sum);
    return String.format(Locale.ROOT, "s%d-%05d.records", shard, number);
  }

  /// Finishes a file and adds it to the backup, unless it has no records.
  void finish(RecordFileWriter writer) throws IOException {
    if (writer.recordBytes() > 0) {
      DataFile file = writer.finish();
      synchronized (this) {
        files.add(file);
      }
    }
  }

  synchronized List<DataFile> all() {
    return List.copyOf(files);
  }

  long records() {
    return all().stream().mapToLong(DataFile::records).sum();
  }

  /// Removes all records beyond the end of a range. No file may be in progress.
  void keep(KeyRange range) throws IOException {
    for (DataFile file : all()) {
      if (Arrays.compareUnsigned(file.lastKey(), range.end()) >= 0) {
        if (range.meets(file.firstKey(), file.lastKey())) {
          copy(file, range);
        }
        synchronized (this) {
          files.removeIf(each -> each.name().equals(file.name()));
        }
        target.remove(file);
      }
    }
  }

  private void copy(DataFile file, KeyRange range) throws IOException {
    try (RecordFileReader reader = RecordFileReader.open(target, file);
        RecordFileWriter writer = begin(file.shard())) {
      for (byte[] block = reader.block(); block.length > 0; block = reader.block()) {
        RecordWriter kept = new RecordWriter(block.length);
        RecordReader record = new RecordReader(block);
        while (record.next() && range.contains(record)) {
          kept.copy(record);
        }
        writer.block(Arrays.copyOf(kept.buffer(), kept.size()));
      }
      finish(writer);
    }
  }
}
