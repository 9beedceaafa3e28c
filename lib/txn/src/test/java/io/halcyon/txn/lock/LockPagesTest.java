package io.halcyon.txn.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Saved locks pass between releases in a rolling upgrade, so their layout must not change.
class LockPagesTest {
  private static final byte[] RECORDED =
      HexFormat.of()
          .parseHex(
              """
              01
              00 0000000000000001 0000000000000002 0000000000000003 0000000000000004 00000005 0001 61
              0001 6b 00 00 0000000000000006 0000000000000007 01 0000000000000008 0000000000000009
              01 0001 6b 01 01 0000000000000006 0000000000000007 00
              01 0001 6c 02 02 0000000000000006 0000000000000007 00
              01 0001 6d 03 02 0000000000000006 0000000000000007 00
              """
                  .replaceAll("\\s", ""));

  private static SavedLock lock(
      String key, LockMode mode, SavedLock.State state, GrantHistory grants) {
    var txn = new TxnRef(new TxnId(new RequestId(1, 2, 3), 4, 5), Key.of("a"));
    return new SavedLock(Key.of(key), txn, mode, state, 6, 7, grants);
  }

  @Test
  void aPageOfClusterVersion12IsReadAndWritten() {
    List<SavedLock> locks =
        List.of(
            lock("k", LockMode.KEY_SHARED, SavedLock.State.HELD, GrantHistory.NONE.with(8, 9)),
            lock("k", LockMode.SHARED, SavedLock.State.UPGRADING, GrantHistory.NONE),
            lock("l", LockMode.NO_KEY_EXCLUSIVE, SavedLock.State.QUEUED, GrantHistory.NONE),
            lock("m", LockMode.EXCLUSIVE, SavedLock.State.QUEUED, GrantHistory.NONE));

    assertThat(LockPages.decode(RECORDED)).isEqualTo(locks);
    assertThat(LockPages.encode(locks.iterator(), 1_000)).isEqualTo(RECORDED);
  }

  @Test
  void aTruncatedPageAndAnUnknownFormatAreRefused() {
    assertThatThrownBy(() -> LockPages.decode(Arrays.copyOf(RECORDED, RECORDED.length - 1)))
        .hasMessageContaining("malformed at lock 3");
    assertThatThrownBy(() -> LockPages.decode(new byte[] {2}))
        .hasMessageContaining("unknown format 2");
  }
}
