package io.halcyon.node.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import org.junit.jupiter.api.Test;

class CopyProgressTest {
  private static final long SECOND = 1_000_000_000;
  private static final ByteString MIDDLE = ByteString.copyFromUtf8("middle");

  private final CopyProgress progress = new CopyProgress("n1", 1);
  private long now;
  private long limit;

  private MoveTokensRequest.Builder next() {
    return progress.next(MoveTokensRequest.newBuilder(), now, limit);
  }

  private boolean copied(long bytes, boolean more, int touched) {
    var part = MoveTokensResponse.newBuilder().setBytes(bytes).setMore(more).setTouched(touched);
    if (more) {
      part.setCursor(MIDDLE);
    }
    return progress.onSliceCopied(next(), part.build(), now, limit);
  }

  @Test
  void theWalkWaitsWhileMuchWasWrittenAndGoesOnWhereItWas() {
    assertThat(copied(1_000, true, 10_000)).isFalse();
    assertThat(next().getTouched()).isTrue();

    assertThat(copied(1_000, false, 0)).as("little is left before the walk is over").isFalse();

    assertThat(next().getTouched()).isFalse();
    assertThat(next().getCursor()).isEqualTo(MIDDLE);
  }

  @Test
  void theHandOverWaitsUntilTheSourceHasNoIntentBatches() {
    copied(1_000, false, 0);
    var holding = MoveTokensResponse.newBuilder().setHoldsBatches(true).build();

    assertThat(progress.onSliceCopied(next(), holding, now, limit)).isFalse();
    assertThat(progress.idleNanos(now, limit)).isPositive();
    assertThat(copied(0, false, 0)).isTrue();
  }

  @Test
  void onlyTheWalkIsThrottled() {
    limit = 1_000;
    copied(5_000, true, 0);
    assertThat(progress.idleNanos(now, limit)).isEqualTo(5 * SECOND);

    now += SECOND;
    assertThat(next().getTouched()).isTrue();
    copied(1_000_000, true, 10_000);
    assertThat(progress.idleNanos(now, limit)).isZero();
    copied(1_000_000, false, 0);

    assertThat(progress.idleNanos(now, limit)).isEqualTo(4 * SECOND);
    assertThat(progress.idleNanos(now, 0)).as("when the limit is lifted").isZero();
    now += 4 * SECOND;
    assertThat(next().getTouched()).isFalse();
  }

  @Test
  void tokensAreHandedOverAfterTheWalkWhenLittleIsLeftOrWritersAreFaster() {
    assertThat(copied(1_000, false, 0)).isFalse();
    assertThat(copied(1_000, true, 3_000)).isFalse();
    int rounds = 0;
    while (!copied(1_000, true, 3_000)) {
      assertThat(rounds++).isLessThan(20);
    }
  }

  @Test
  void aSliceThatHasFailedIsAskedForAgainButNotForEver() {
    copied(1_000, true, 0);
    MoveTokensRequest failed = next().build();
    assertThat(progress.tryResume()).isTrue();
    assertThat(next().build()).isEqualTo(failed);

    int sessions = 0;
    while (progress.tryResume()) {
      assertThat(sessions++).isLessThan(20);
    }
  }

  @Test
  void aCopyWhoseHandOversFailAgainAndAgainStartsOver() {
    for (int i = 0; i < 3; i++) {
      assertThat(progress.tryResume()).isTrue();
      copied(0, false, 0);
      progress.onReleased();
    }

    assertThat(progress.tryResume()).isFalse();
  }
}
