package io.halcyon.core.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class StoredResponseTest {
  private static final byte[] ANSWER = {1, 2, 3};
  private static final RequestFingerprint BINDING =
      RequestFingerprint.of(
          RequestFingerprint.role("ann"), RequestFingerprint.Kind.PUT, new byte[] {7});

  /// A retry may reach a router of a later release.
  @Test
  void theStoredFormNeverChanges() {
    assertThat(HexFormat.of().formatHex(StoredResponse.encode(BINDING, ANSWER)))
        .isEqualTo("b0d17e5a93c4f60149915e0d7d4b402e7137b61b5dbcf889010203");
  }

  @Test
  void anAnswerThatLooksBoundComesBackUnchanged() {
    byte[] lookalike = StoredResponse.encode(new RequestFingerprint(1, 2), ANSWER);
    byte[] stored = StoredResponse.encode(BINDING, lookalike);
    assertThat(StoredResponse.fingerprint(stored)).isEqualTo(BINDING);
    assertThat(StoredResponse.response(stored)).isEqualTo(lookalike);
  }

  @Test
  void anAnswerWithoutABindingIsStoredAsItIs() {
    assertThat(StoredResponse.encode(null, ANSWER)).isEqualTo(ANSWER);
    assertThat(StoredResponse.response(ANSWER)).isEqualTo(ANSWER);
    assertThat(StoredResponse.refusal(ANSWER, BINDING)).isNull();
  }
}
