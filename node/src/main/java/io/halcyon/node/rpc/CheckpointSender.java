package io.halcyon.node.rpc;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.CheckpointChunk;
import io.halcyon.proto.internal.v1.HeldTable;
import io.halcyon.raftstorage.engine.maintenance.Checkpoint;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/// Streams the files of a checkpoint with flow control, so that it buffers no more than the stream
/// accepts.
///
/// Uses a dedicated thread. gRPC signals readiness on the executor that runs the call's method, so
/// a method that waited for the signal would deadlock.
final class CheckpointSender {
  /// Small, because get requests wait while the event loop writes a chunk.
  private static final int CHUNK_BYTES = 256 << 10;

  private static final int STALL_SECONDS = 60;

  private final ServerCallStreamObserver<CheckpointChunk> stream;
  private final Semaphore ready = new Semaphore(0);
  private final Map<String, HeldTable> held = new HashMap<>();

  /// Reused for all chunks, since the stream copies a message when it accepts it. A new buffer per
  /// chunk would cause a GC pause every few seconds.
  private final byte[] buffer = new byte[CHUNK_BYTES];

  /// The next chunk's metadata.
  private CheckpointChunk.Builder next = CheckpointChunk.newBuilder();

  /// Creates checkpoints. Calls may throw `HalcyonException`.
  interface Source {
    /// Returns the directory in which to create a checkpoint. It is deleted afterwards.
    Path directory() throws IOException;

    Checkpoint checkpoint(Path directory);

    /// Reports a read error in a file of the checkpoint, which the store shares.
    void unreadable(ReadErrors.UnreadableFileException error);
  }

  /// Starts serving a call in the background.
  ///
  /// @param held the SST files that the receiver already has
  static void serve(
      ServerCallStreamObserver<CheckpointChunk> stream, List<HeldTable> held, Source source) {
    CheckpointSender sender = new CheckpointSender(stream);
    held.forEach(table -> sender.held.put(table.getFile(), table));
    CallGuard.startThread("halcyon-checkpoint", () -> sender.run(source));
  }

  private void run(Source source) {
    try {
      Path directory = source.directory();
      try {
        send(directory, source.checkpoint(directory));
      } finally {
        StoreDirectory.deleteTree(directory);
      }
    } catch (HalcyonException e) {
      stream.onError(Failures.exception(e.failure()));
    } catch (IOException | UncheckedIOException e) {
      if (e instanceof ReadErrors.UnreadableFileException error) {
        source.unreadable(error);
      }
      stream.onError(
          Failures.exception(
              new Failure.Unavailable("the checkpoint could not be read: " + e.getMessage())));
    }
  }

  private CheckpointSender(ServerCallStreamObserver<CheckpointChunk> stream) {
    this.stream = stream;
    stream.setOnReadyHandler(ready::release);
    stream.setOnCancelHandler(ready::release);
  }

  /// Sends everything and completes the stream; returns early if the receiver went away.
  private void send(Path directory, Checkpoint checkpoint) throws IOException {
    next.setTerm(checkpoint.term()).setIndex(checkpoint.index());
    List<Path> missing = new ArrayList<>();
    for (Path file : checkpoint.files()) {
      HeldTable table = held.get(file.toString());
      Path path = directory.resolve(file);
      if (table != null && table.equals(ReadErrors.reading(path, () -> SstFingerprints.of(path)))) {
        next.addKept(table.getFile());
      } else {
        missing.add(file);
        next.setBytes(next.getBytes() + Files.size(path));
      }
    }
    for (Path file : missing) {
      if (!sendFile(directory, file)) {
        return;
      }
      // Frees the space early: this may be the file's last hard link by now.
      Files.delete(directory.resolve(file));
    }
    stream.onNext(next.setLast(true).build());
    stream.onCompleted();
  }

  private boolean sendFile(Path directory, Path file) throws IOException {
    CRC32C crc = new CRC32C();
    Path path = directory.resolve(file);
    try (var in = ReadErrors.reading(path, () -> Files.newInputStream(path))) {
      long left = Files.size(path);
      do {
        int length = ReadErrors.reading(path, () -> in.readNBytes(buffer, 0, CHUNK_BYTES));
        if (length != Math.min(left, CHUNK_BYTES)) {
          throw new IOException(path + " has changed its length");
        }
        left -= length;

        crc.update(buffer, 0, length);
        CheckpointChunk.Builder chunk = next;
        next = CheckpointChunk.newBuilder();
        chunk.setFile(file.toString()).setData(UnsafeByteOperations.unsafeWrap(buffer, 0, length));
        if (left == 0) {
          chunk.setCrc32C((int) crc.getValue());
        }
        if (!awaitReady()) {
          return false;
        }
        stream.onNext(chunk.build());
      } while (left > 0);
    }
    return true;
  }

  private boolean awaitReady() throws IOException {
    try {
      while (!stream.isReady() && !stream.isCancelled()) {
        if (!ready.tryAcquire(STALL_SECONDS, TimeUnit.SECONDS)) {
          throw new IOException("the receiver has not taken anything for a minute");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    return !stream.isCancelled();
  }
}
