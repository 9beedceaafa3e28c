package io.halcyon.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionRetriesTest {
  private final HalcyonException unknown = new HalcyonException(new Failure.Ambiguous("no answer"));
  private final List<Integer> backoffs = new ArrayList<>();
  private final TransactionRetries thrice = new TransactionRetries(3, _ -> true, backoffs::add);

  private int succeedAt(int first, int attempt) {
    if (attempt < first) {
      throw unknown;
    }
    return attempt;
  }

  @Test
  void theLastAttemptMaySucceed() {
    assertThat(thrice.<Integer>run(attempt -> succeedAt(2, attempt))).isEqualTo(2);
  }

  @Test
  void theLastFailureIsThrownWithoutABackoff() {
    assertThatThrownBy(() -> thrice.run(attempt -> succeedAt(3, attempt))).isSameAs(unknown);
    assertThat(backoffs).containsExactly(0, 1);
  }

  @Test
  void anAmbiguousCommitIsNoConflict() {
    TransactionRetries retries = TransactionRetries.afterConflicts(3);

    assertThatThrownBy(() -> retries.run(attempt -> succeedAt(1, attempt))).isSameAs(unknown);
  }
}
