package io.halcyon.router.access;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.rpc.tls.Login;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Logins of a role for which a release has stored an MD5 hash as if it were the password.
class PasswordHashLoginTest {
  /// What PostgreSQL stores for alice's password "secret".
  private static final String HASH = "md54a0a68b43b6cd5cf266fa02f196e2371";

  private final Access access = new Roles().password(HASH, Duration.ofHours(1)).access;

  @Test
  void theHashDoesNotLogIn() {
    assertThatThrownBy(() -> access.admit(new Login("alice", HASH), "10.0.0.1"))
        .hasMessageContaining("a password hash is not a password")
        .hasMessageContaining("ALTER ROLE");
  }

  @Test
  void onlyTheRealPasswordLearnsWhatIsWrong() {
    assertThatThrownBy(() -> access.admit(new Login("alice", "secret"), "10.0.0.1"))
        .hasMessageContaining("imported as an MD5 hash");
    assertThatThrownBy(() -> access.admit(new Login("alice", "guess"), "10.0.0.1"))
        .hasMessage("password authentication failed for user \"alice\"");
  }
}
