package io.halcyon.router.pgwire;

import io.halcyon.router.activity.OpenSession;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.statement.CpuYield;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// Marks a session's memory reservation as stalled while the connection waits for its client. A
/// session that stalls while it holds memory that other requests need is evicted. Thread-safe.
final class ClientStallMonitor {
  /// The size of one socket write. A client that accepts this much counts as making progress.
  private static final int PIECE_BYTES = 64 << 10;

  private volatile @Nullable OpenSession session;

  /// Sets the connection's session.
  void setSession(OpenSession open) {
    session = open;
  }

  /// Waits for memory for a message whose length has been read.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the memory cannot be reserved
  void awaitMessage(int bytes) {
    OpenSession open = session;
    if (open != null) {
      open.memory().awaitMessage(bytes);
    }
  }

  private @Nullable MessageReservation markStalled() {
    CpuYield.beforeWait();
    OpenSession open = session;
    if (open == null) {
      return null;
    }
    MessageReservation reservation = open.memory().reservation();
    reservation.markStalled(open::evict);
    return reservation;
  }

  private static void markProgress(@Nullable MessageReservation reservation) {
    if (reservation != null) {
      reservation.markProgress();
    }
  }

  InputStream watch(InputStream socket) {
    return new FilterInputStream(socket) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        MessageReservation reservation = markStalled();
        int count = in.read(into, offset, length);
        markProgress(reservation);
        return count;
      }

      /// Skips by reading. The socket's own `skip` also reads, but would bypass the stall tracking.
      @Override
      public long skip(long count) throws IOException {
        byte[] dropped = new byte[Math.clamp(count, 0, PIECE_BYTES)];
        return Math.max(0, read(dropped, 0, dropped.length));
      }
    };
  }

  OutputStream watch(OutputStream socket) {
    return new FilterOutputStream(socket) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; done += PIECE_BYTES) {
          MessageReservation reservation = markStalled();
          out.write(bytes, offset + done, Math.min(PIECE_BYTES, length - done));
          markProgress(reservation);
        }
      }
    };
  }
}
