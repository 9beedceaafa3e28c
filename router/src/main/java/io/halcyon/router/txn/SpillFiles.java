package io.halcyon.router.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.txn.spill.SpillStore;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The temporary files of one transaction, in the space that statements spill to. Failures are
/// [io.halcyon.sql.error.SqlError]s. Each file has one user at a time; any thread may close them.
public final class SpillFiles implements SpillStore, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SpillFiles.class);

  private final SpillSpace space;
  private final Set<OpenFile> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  SpillFiles(SpillSpace space) {
    this.space = space;
  }

  @Override
  public SpillStore.File create() {
    return create(() -> {});
  }

  /// @param progress is run after each append
  SpillStore.File create(Runnable progress) {
    OpenFile file = new OpenFile(space.open(), progress);
    open.add(file);
    if (closed) {
      file.close();
    }
    return file;
  }

  @Override
  public void close() {
    closed = true;
    open.forEach(OpenFile::close);
  }

  private RuntimeException failed(String operation, IOException cause) {
    return closed ? new HalcyonException(TxnFailures.rolledBack()) : space.failed(operation, cause);
  }

  private final class OpenFile implements SpillStore.File {
    private final FileChannel channel;
    private final Runnable progress;

    @GuardedBy("this")
    private long size;

    OpenFile(FileChannel channel, Runnable progress) {
      this.progress = progress;
      this.channel = channel;
    }

    @Override
    public void append(byte[] bytes) {
      write(bytes);
      progress.run();
    }

    private synchronized void write(byte[] bytes) {
      space.reserve(bytes.length);
      try {
        for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
          channel.write(rest, size + rest.position());
        }
      } catch (IOException e) {
        space.release(bytes.length);
        throw failed("write", e);
      }
      size += bytes.length;
    }

    @Override
    public byte[] read(long offset, int length) {
      ByteBuffer bytes = ByteBuffer.allocate(length);
      try {
        while (bytes.hasRemaining()) {
          if (channel.read(bytes, offset + bytes.position()) < 0) {
            throw new EOFException("unexpected end of file");
          }
        }
      } catch (IOException e) {
        throw failed("read", e);
      }
      return bytes.array();
    }

    @Override
    public synchronized void close() {
      if (open.remove(this)) {
        space.release(size);
        try {
          channel.close();
        } catch (IOException e) {
          log.atWarn().setCause(e).log("could not close a temporary file");
        }
      }
    }
  }
}
