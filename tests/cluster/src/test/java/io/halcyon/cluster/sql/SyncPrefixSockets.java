package io.halcyon.cluster.sql;

import io.halcyon.cluster.InMemorySocketFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Makes pgjdbc end its statements as other drivers do, with another message in front of Sync.
public final class SyncPrefixSockets extends InMemorySocketFactory {
  private static final byte[] SYNC = {'S', 0, 0, 0, 4};

  /// What a driver sends between Execute and Sync.
  enum Prefix {
    NONE(""),
    CLOSE("C\0\0\0\6P\0"),
    FLUSH("H\0\0\0\4");

    private final String message;

    Prefix(String message) {
      this.message = message;
    }

    /// Changes the URL of a test cluster, and leaves that of PostgreSQL as it is.
    String applyTo(String url) {
      return url.replace(
          InMemorySocketFactory.class.getName() + "&socketFactoryArg=",
          SyncPrefixSockets.class.getName() + "&socketFactoryArg=" + this + ":");
    }
  }

  private final Prefix prefix;

  public SyncPrefixSockets(String prefixAndListener) {
    super(prefixAndListener.split(":")[1]);
    this.prefix = Prefix.valueOf(prefixAndListener.split(":")[0]);
  }

  /// The driver flushes after each Sync.
  @Override
  protected OutputStream filter(OutputStream socket) {
    return new ByteArrayOutputStream() {
      @Override
      public void flush() throws IOException {
        int sync = count - SYNC.length;
        boolean ends = sync >= 0 && Arrays.equals(buf, sync, count, SYNC, 0, SYNC.length);
        socket.write(
            ends
                ? ByteBuffer.allocate(count + prefix.message.length())
                    .put(buf, 0, sync)
                    .put(prefix.message.getBytes(StandardCharsets.US_ASCII))
                    .put(SYNC)
                    .array()
                : toByteArray());
        reset();
      }
    };
  }
}
