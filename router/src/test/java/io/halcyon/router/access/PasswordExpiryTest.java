package io.halcyon.router.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.rpc.tls.Login;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PasswordExpiryTest {
  @Test
  void aPasswordThatHasWorkedStopsAtItsTime() {
    Roles roles = new Roles().password("secret", Duration.ofHours(1));
    Login login = new Login("alice", "secret");
    assertThat(roles.access.admit(login, "10.0.0.1")).isEqualTo(Roles.ALICE);

    roles.clock.advance(Duration.ofMinutes(61));

    assertThatThrownBy(() -> roles.access.admit(login, "10.0.0.1"))
        .hasMessage("password authentication failed for user \"alice\"");
    assertThat(roles.access.verifier("alice").matches("secret")).as("by SCRAM").isFalse();
    assertThat(roles.access.admit("alice", "10.0.0.1")).as("by certificate").isEqualTo(Roles.ALICE);
  }
}
