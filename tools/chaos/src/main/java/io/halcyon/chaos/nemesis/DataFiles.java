package io.halcyon.chaos.nemesis;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds and corrupts a node's data files: SST files and Raft logs.
final class DataFiles {
  private static final Logger log = LoggerFactory.getLogger(DataFiles.class);

  private DataFiles() {}

  /// Flips all bits of one byte in one non-empty file.
  ///
  /// @param choice selects the file and the byte
  static void flipByte(Path data, long choice) {
    try {
      List<Path> files = files(data);
      if (files.isEmpty()) {
        return;
      }
      Path file = files.get((int) (choice % files.size()));
      try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
        long at = choice / files.size() % written(bytes);
        bytes.seek(at);
        int before = bytes.read();
        bytes.seek(at);
        bytes.write(~before);
        log.atInfo().addKeyValue("file", file).addKeyValue("at", at).log("byte flipped");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Path> files(Path data) throws IOException {
    return named(data, name -> name.endsWith(".sst") || name.startsWith("log_"));
  }

  /// Returns the non-empty files below a directory whose names match, sorted.
  static List<Path> named(Path directory, Predicate<String> name) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> name.test(file.getFileName().toString()))
          .filter(file -> file.toFile().length() > 0)
          .sorted()
          .toList();
    }
  }

  /// Returns a file's length without its trailing zeros, which are preallocated space.
  private static long written(RandomAccessFile file) throws IOException {
    byte[] bytes = new byte[(int) file.length()];
    file.readFully(bytes);
    int end = bytes.length;
    while (end > 1 && bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }
}
