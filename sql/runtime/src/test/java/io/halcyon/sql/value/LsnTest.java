package io.halcyon.sql.value;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LsnTest {
  private static final long COMMIT = 1_800_000_000_000L << 16;

  @Test
  void aStreamResumesWithTheFirstTransactionWhoseCommitIsNotBelowThePosition() {
    assertThat(Lsn.after(COMMIT).timestamp()).isEqualTo(COMMIT);
    assertThat(Lsn.ofCommit(COMMIT).timestamp()).isEqualTo(COMMIT - 1);
    assertThat(Lsn.ofMessage(COMMIT, 0).timestamp()).isEqualTo(COMMIT - 1);
    assertThat(Lsn.NONE.timestamp()).isZero();
    assertThat(Lsn.parse("FFFFFFFF/FFFFFFFF").timestamp()).isGreaterThan(COMMIT);
  }

  @Test
  void messagesAscendToTheirCommitAndNeverLookLikeOne() {
    Lsn next = Lsn.ofCommit(COMMIT);
    for (int following = 0; following < 100; following++) {
      Lsn message = Lsn.ofMessage(COMMIT, following);
      long owner = message.timestamp() + 1;
      assertThat(message).isLessThan(next).isLessThan(Lsn.ofCommit(owner));
      assertThat(message).isGreaterThan(Lsn.after(owner - 1));
      next = message;
    }
  }
}
