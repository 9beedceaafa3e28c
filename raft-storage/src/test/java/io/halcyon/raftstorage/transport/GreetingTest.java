package io.halcyon.raftstorage.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.version.Finalization;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GreetingTest {
  private static final NodeId SELF = new NodeId(1);

  @Test
  void thePreviousReleaseIsRefusedUnlessItIsAdmittedAndEarlierOnesAlways() {
    var sender = new Incarnation(new NodeId(2), 1);
    byte[] current = new Greeting(Greeting.VERSION, sender, SELF, "test").encode();
    byte[] previous =
        new Greeting(Greeting.VERSION, sender, SELF, "test", Finalization.BEFORE).encode();
    byte[] earlier = Arrays.copyOf(current, current.length - 2);

    assertThat(refusal(current, false)).isNull();
    assertThat(refusal(previous, true)).isNull();
    assertThat(refusal(previous, false)).contains("n2 runs a release that is too old");
    assertThat(refusal(earlier, true)).contains("n2 runs a release that is too old");
  }

  private static @Nullable String refusal(byte[] greeting, boolean admitsEarlier) {
    return Objects.requireNonNull(Greeting.decode(greeting))
        .refusal(new PeerIdentity("test", new Incarnation(SELF, 1), null, () -> admitsEarlier));
  }
}
