package io.halcyon.core.id;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class IdentifiersTest {
  @Test
  void identifiersPrintShort() {
    assertThat(new NodeId(3)).hasToString("n3");
    assertThat(new ShardId(0)).hasToString("s0").isEqualTo(ShardId.SYSTEM);
    assertThat(new Incarnation(new NodeId(3), 2)).hasToString("n3#2");
    assertThat(new Epoch(5)).hasToString("5").isGreaterThan(new Epoch(4));
  }

  @Test
  void impossibleIdentifiersDoNotExist() {
    assertThatIllegalArgumentException().isThrownBy(() -> new NodeId(0));
    assertThatIllegalArgumentException().isThrownBy(() -> new ShardId(-1));
    assertThatIllegalArgumentException().isThrownBy(() -> new Incarnation(new NodeId(1), 0));
    assertThatIllegalArgumentException().isThrownBy(() -> new Epoch(-1));
    assertThatIllegalArgumentException().isThrownBy(() -> new Term(-1));
  }
}
