package io.halcyon.router.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SyncLookAheadTest {
  private static final byte[] CLOSE_FLUSH_SYNC = {
    'C', 0, 0, 0, 6, 'P', 0, 'H', 0, 0, 0, 4, 'S', 0, 0, 0, 4
  };

  /// Returns a reader of bytes that have never arrived until they are waited for.
  private static MessageReader trickling(int length) {
    InputStream in =
        new ByteArrayInputStream(CLOSE_FLUSH_SYNC, 0, length) {
          @Override
          public synchronized int available() {
            return 0;
          }
        };
    return new MessageReader(in, new ClientStallMonitor(), 100);
  }

  @Test
  void aSyncInALaterSegmentIsWaitedForAndStaysUnread() throws IOException {
    MessageReader reader = trickling(CLOSE_FLUSH_SYNC.length);
    SyncLookAhead ahead = new SyncLookAhead(reader);

    assertThat(ahead.isSyncNext(false, _ -> true)).isFalse();
    assertThat(reader.peekAt(12, Duration.ofDays(1))).isNotNull();
    assertThat(ahead.isSyncNext(true, _ -> true)).isTrue();
    for (char type : "CHS".toCharArray()) {
      assertThat(Objects.requireNonNull(reader.next()).type()).isEqualTo(type);
    }
    assertThat(reader.next()).isNull();
  }

  @Test
  void aFlushIsNoSync() throws IOException {
    assertThat(new SyncLookAhead(trickling(12)).isSyncNext(true, _ -> true)).isFalse();
  }
}
