package io.halcyon.sql.evaluate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExecutorStateTest {
  private static final ExecutorState.Kind<Object, String> KIND = new ExecutorState.Kind<>(_ -> 1);

  @Test
  void onlyKeysOfSeveralExecutionsAreKept() {
    ExecutorState state = new ExecutorState(_ -> true);
    Object lasting = new Object();
    for (int i = 1; i <= 1_000; i++) {
      state.beginExecution();
      Object passing = new Object();
      assertThat(state.find(KIND, passing, _ -> "")).isNull();
      assertThat(state.find(KIND, passing, _ -> "")).isNull();
      assertThat(state.find(KIND, lasting, _ -> "kept")).isEqualTo(i < 3 ? null : "kept");
    }
    assertThat(state.bytes()).isLessThan(1_000);
  }

  @Test
  void entriesStayWithinTheirMemoryAndLeaveWhenUnused() {
    ExecutorState state = new ExecutorState(bytes -> bytes <= 2_000);
    List<Object> keys = Stream.generate(Object::new).limit(50).toList();
    for (int i = 0; i < 10; i++) {
      state.beginExecution();
      keys.forEach(key -> assertThat(state.get(KIND, key, _ -> "value")).isEqualTo("value"));
    }
    assertThat(state.bytes()).isBetween(1L, 2_000L);

    IntStream.range(0, 600).forEach(_ -> state.beginExecution());

    assertThat(state.bytes()).isZero();
  }
}
