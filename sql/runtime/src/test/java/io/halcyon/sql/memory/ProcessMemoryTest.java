package io.halcyon.sql.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ProcessMemoryTest {
  private final ProcessMemory process =
      new ProcessMemory(1000, 900, new SpillSpace(Path.of("none"), 0));

  private static void failsWith(String sqlState, ThrowingCallable what) {
    assertThatThrownBy(what)
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
  }

  @Test
  void theLargestStatementIsCancelledNotTheOneThatAsks() {
    MemoryBudget large = process.statement(() -> false);
    MemoryBudget small = process.statement(() -> false);
    large.reserve(800);
    small.reserve(150);
    assertThatCode(large::checkNotCancelled).doesNotThrowAnyException();

    small.reserve(300);

    failsWith("53200", large::checkNotCancelled);
    assertThatCode(small::checkNotCancelled).doesNotThrowAnyException();
    large.close();
    assertThat(process.bytes()).isEqualTo(450);
    small.close();
    assertThat(process.bytes()).isZero();
  }

  @Test
  void theOneThatAsksFailsIfItIsTheLargest() {
    MemoryBudget large = process.statement(() -> false);
    MemoryBudget small = process.statement(() -> false);
    large.reserve(700);
    small.reserve(200);
    failsWith("53200", () -> large.reserve(150));
    assertThatCode(small::checkNotCancelled).doesNotThrowAnyException();
  }

  @Test
  void whatCancelledStatementsStillHoldIsLentOnlyOnce() {
    MemoryBudget idle = process.statement(() -> false);
    MemoryBudget other = process.statement(() -> false);
    idle.reserve(490);
    other.reserve(480);
    process.statement(() -> false).reserve(300);
    failsWith("53200", idle::checkNotCancelled);
    process.statement(() -> false).reserve(200);

    MemoryBudget last = process.statement(() -> false);
    failsWith("53200", () -> last.reserve(100));

    assertThatCode(other::checkNotCancelled).doesNotThrowAnyException();
    assertThat(process.bytes()).isEqualTo(1470);
  }

  @Test
  void whoCanGoToDiskIsRefusedAndHarmsNobody() {
    MemoryBudget large = process.statement(() -> false);
    large.reserve(900);
    process.statement(() -> false).reserve(90);
    MemoryBudget other = process.statement(() -> false);
    assertThat(other.offer(300, 0)).isFalse();
    assertThat(other.offer(50, 0)).as("a little is always granted").isTrue();
    assertThat(other.offer(50, 50)).as("but no more than that").isFalse();
    assertThatCode(large::checkNotCancelled).doesNotThrowAnyException();
    assertThat(process.bytes()).isEqualTo(1040);
  }

  @Test
  void whatAnotherOperatorHoldsLeavesSomeOfTheStatementsMemory() {
    MemoryBudget only = process.statement(() -> false);
    only.reserve(900);
    assertThat(only.offer(50, 0)).isTrue();
    assertThat(only.offer(50, 50)).isFalse();
  }

  @Test
  void oneStatementHasItsOwnBound() {
    MemoryBudget only = process.statement(() -> false);
    only.reserve(900);
    failsWith("53200", () -> only.reserve(1));
  }

  @Test
  void allStatementsShareWhatMayBeOverdrawnUntilTheyEnd() {
    MemoryBudget first = process.statement(() -> false);
    first.operator(_ -> {}).overdraw(ValueLimit.BYTES_MAX);
    OperatorMemory other = process.statement(() -> false).operator(_ -> {});
    failsWith("53200", () -> other.overdraw(2000));
    first.close();
    other.overdraw(ValueLimit.BYTES_MAX);
    other.release();
    assertThatCode(() -> other.overdraw(ValueLimit.BYTES_MAX)).doesNotThrowAnyException();
  }
}
