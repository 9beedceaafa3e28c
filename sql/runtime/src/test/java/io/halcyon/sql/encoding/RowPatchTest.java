package io.halcyon.sql.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.type.Types;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RowPatchTest {
  @Test
  void theWarmUpEvaluatesAPatch() {
    StoredFields field = new StoredFields(Objects.requireNonNull(RowPatch.warmUp()));

    assertThat(field.id()).isEqualTo(1);
    assertThat(RowCodec.value(field, Types.INT4)).isEqualTo(2);
  }
}
