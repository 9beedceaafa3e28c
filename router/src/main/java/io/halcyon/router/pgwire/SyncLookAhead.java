package io.halcyon.router.pgwire;

import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;

/// Finds out whether an Execute is the last statement before a Sync, so that it may commit at once.
/// The messages between the two must be unable to fail, because a failure would have to roll the
/// statement back. Owned by the connection's thread.
final class SyncLookAhead {
  /// A client expects no answer before it sends Flush or Sync. The wait covers a segment that
  /// Nagle's algorithm holds back until a delayed acknowledgment.
  private static final Duration TIMEOUT = Duration.ofMillis(250);

  /// After a Flush, the client may be waiting for the answer.
  private static final Duration TIMEOUT_AFTER_FLUSH = Duration.ofMillis(50);

  private static final int MESSAGES_MAX = 256;

  private final MessageReader reader;

  /// Whether the client has last waited for an answer after Flush, and is not delayed again.
  private boolean waitsAfterFlush;

  SyncLookAhead(MessageReader reader) {
    this.reader = reader;
  }

  /// Returns whether a Sync has arrived, with only Flush, Close and Describe before it.
  ///
  /// @param waits whether to wait briefly for messages that have not arrived
  /// @param describable tests whether a Describe is certain to succeed, unless a Close precedes it
  boolean isSyncNext(boolean waits, Predicate<Message> describable) throws IOException {
    if (reader.isNext('S')) {
      return true;
    }
    if (reader.isNext('B') || reader.isNext('P')) {
      return false;
    }
    boolean flushed = false;
    boolean closed = false;
    int offset = 0;
    for (int count = 0; count < MESSAGES_MAX; count++) {
      boolean patient = waits && !(flushed && waitsAfterFlush);
      Duration timeout = flushed ? TIMEOUT_AFTER_FLUSH : TIMEOUT;
      Message next = reader.peekAt(offset, patient ? timeout : Duration.ZERO);
      if (next == null) {
        waitsAfterFlush |= waits && flushed;
        return false;
      }
      switch (next.type()) {
        case 'S' -> {
          waitsAfterFlush &= !flushed;
          return true;
        }
        case 'H' -> flushed = true;
        case 'C' -> {
          if (!passes(next, SyncLookAhead::namesObject)) {
            return false;
          }
          closed = true;
        }
        case 'D' -> {
          if (closed || !passes(next, describable)) {
            return false;
          }
        }
        default -> {
          return false;
        }
      }
      offset += MessageReader.HEADER_BYTES + next.size();
    }
    return false;
  }

  private static boolean namesObject(Message close) {
    int kind = close.int8();
    var _ = close.text();
    return kind == 'S' || kind == 'P';
  }

  private static boolean passes(Message message, Predicate<Message> test) {
    try {
      return test.test(message);
    } catch (SqlError _) {
      // The message is malformed, and fails in the same way when it is read.
      return false;
    }
  }
}
