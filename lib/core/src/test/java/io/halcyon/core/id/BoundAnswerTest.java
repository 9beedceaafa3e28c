package io.halcyon.core.id;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class BoundAnswerTest {
  private static final byte[] ANSWER = {1, 2, 3};
  private static final RequestBinding BINDING =
      RequestBinding.of(RequestBinding.role("ann"), RequestBinding.Kind.PUT, new byte[] {7});

  /// A retry may reach a router of a later release.
  @Test
  void theStoredFormNeverChanges() {
    assertThat(HexFormat.of().formatHex(BoundAnswer.encode(BINDING, ANSWER)))
        .isEqualTo("b0d17e5a93c4f60149915e0d7d4b402e7137b61b5dbcf889010203");
  }

  @Test
  void anAnswerThatLooksBoundComesBackUnchanged() {
    byte[] lookalike = BoundAnswer.encode(new RequestBinding(1, 2), ANSWER);
    byte[] stored = BoundAnswer.encode(BINDING, lookalike);
    assertThat(BoundAnswer.binding(stored)).isEqualTo(BINDING);
    assertThat(BoundAnswer.answer(stored)).isEqualTo(lookalike);
  }

  @Test
  void anAnswerWithoutABindingIsStoredAsItIs() {
    assertThat(BoundAnswer.encode(null, ANSWER)).isEqualTo(ANSWER);
    assertThat(BoundAnswer.answer(ANSWER)).isEqualTo(ANSWER);
    assertThat(BoundAnswer.refusal(ANSWER, BINDING)).isNull();
  }
}
