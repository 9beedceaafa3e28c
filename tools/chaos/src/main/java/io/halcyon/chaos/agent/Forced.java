package io.halcyon.chaos.agent;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/// Remembers how far each log file has been forced to disk, in a directory that outlives the
/// process: a file of 8 bytes for each, named as the log file with `+` for `/`.
///
/// What a killed process has written the kernel still has; this is how it gets lost all the same.
record Forced(Path directory) {
  /// Notes that a file is on disk up to a position. One thread at a time for each file.
  void note(Path log, long position) throws IOException {
    try (FileChannel channel =
        FileChannel.open(noteOf(log), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(Long.BYTES).putLong(0, position), 0);
    }
  }

  private Path noteOf(Path log) {
    return directory.resolve(log.toString().replace('/', '+'));
  }

  /// Makes every file as if what was not forced had never been written. A log that is complete has
  /// been forced, and then given another name: it is left alone.
  ///
  /// @return how many bytes were lost that were not zero
  long lose() {
    try (Stream<Path> notes = Files.list(directory)) {
      long lost = 0;
      for (Path note : notes.toList()) {
        Path log = Path.of(note.getFileName().toString().replace('+', '/'));
        if (Files.exists(log)) {
          lost += lose(log, ByteBuffer.wrap(Files.readAllBytes(note)).getLong());
        }
        Files.delete(note);
      }
      return lost;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot undo what was not forced", e);
    }
  }

  private static long lose(Path log, long from) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      long length = file.length();
      if (from >= length) {
        return 0;
      }
      byte[] tail = new byte[(int) (length - from)];
      file.seek(from);
      file.readFully(tail);
      // The file is as long as before: its space was taken beforehand.
      file.setLength(from);
      file.setLength(length);
      long written = 0;
      for (byte each : tail) {
        written += each == 0 ? 0 : 1;
      }
      return written;
    }
  }

  /// Returns the notes, for tests.
  List<Path> notes() throws IOException {
    try (Stream<Path> notes = Files.list(directory)) {
      return notes.toList();
    }
  }
}
