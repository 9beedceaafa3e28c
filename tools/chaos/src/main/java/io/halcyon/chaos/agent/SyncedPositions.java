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

/// Records how far each log file has been fsynced, in a directory that outlives the process. Each
/// log has a file of 8 bytes there, named like the log with `+` for `/`.
///
/// The kernel retains what a killed process has written. These positions allow the unsynced part to
/// be discarded anyway, as in a power loss.
record SyncedPositions(Path directory) {
  /// Records that a file is synced up to a position. One thread at a time for each file.
  void recordSynced(Path log, long position) throws IOException {
    try (FileChannel channel =
        FileChannel.open(positionFile(log), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(Long.BYTES).putLong(0, position), 0);
    }
  }

  private Path positionFile(Path log) {
    return directory.resolve(log.toString().replace('/', '+'));
  }

  /// Discards the unsynced tail of every file. A completed log has been synced and then renamed, so
  /// it is not touched.
  ///
  /// @return how many non-zero bytes were discarded
  long discardUnsynced() {
    try (Stream<Path> notes = Files.list(directory)) {
      long lost = 0;
      for (Path note : notes.toList()) {
        Path log = Path.of(note.getFileName().toString().replace('+', '/'));
        if (Files.exists(log)) {
          lost += discardUnsynced(log, ByteBuffer.wrap(Files.readAllBytes(note)).getLong());
        }
        Files.delete(note);
      }
      return lost;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot undo what was not forced", e);
    }
  }

  private static long discardUnsynced(Path log, long from) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      long length = file.length();
      if (from >= length) {
        return 0;
      }
      byte[] tail = new byte[(int) (length - from)];
      file.seek(from);
      file.readFully(tail);
      // The file keeps its length, because its space was preallocated.
      file.setLength(from);
      file.setLength(length);
      long written = 0;
      for (byte each : tail) {
        written += each == 0 ? 0 : 1;
      }
      return written;
    }
  }

  /// Returns the position files, for tests.
  List<Path> positionFiles() throws IOException {
    try (Stream<Path> notes = Files.list(directory)) {
      return notes.toList();
    }
  }
}
