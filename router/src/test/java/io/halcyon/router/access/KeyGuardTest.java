package io.halcyon.router.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.rpc.tls.Login;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.error.SqlError;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeyGuardTest {
  private static final List<KeyAccess> READ =
      List.of(KeyAccess.of(KeyRight.READ, StoredKey.kv("a/1".getBytes(StandardCharsets.UTF_8))));

  private final Roles roles = new Roles().set("a/", KeyRight.READ);
  private final KeyGuard guard = roles.guard();

  /// Returns what a request ends with: "allowed", or why it is refused.
  private String judged() {
    CompletableFuture<String> end = new CompletableFuture<>();
    guard.authorize(
        () -> READ, () -> end.complete("allowed"), failure -> end.complete(failure.toString()));
    return end.orTimeout(30, TimeUnit.SECONDS).join();
  }

  /// Does what a router does once a second.
  private void reloadRoles() {
    var _ = roles.access.currentKeyPrivileges(guard.tenant().role());
  }

  @Test
  void aLaterRoleOfTheSameNameLendsNoRights() {
    assertThat(judged()).isEqualTo("allowed");
    roles.replace();
    reloadRoles();
    assertThat(judged()).startsWith("Denied");
    assertThat(roles.guard().findDenied(() -> READ)).isEmpty();
  }

  @Test
  void aNewRightCountsAtOnce() {
    roles.set("a/");
    reloadRoles();
    assertThat(judged())
        .isEqualTo("Denied[detail=permission denied for keys: GRANT READ ON KEYS 'a/1' allows it]");
    roles.set("a", KeyRight.READ);
    assertThat(judged()).isEqualTo("allowed");
  }

  @Test
  void aRightThatIsTakenAwayEndsWhenTheRolesAreReadAgain() {
    assertThat(judged()).isEqualTo("allowed");
    roles.set("a/");
    assertThat(roles.access.currentKeyPrivileges(guard.tenant().role()).allowsNone()).isTrue();
    assertThat(guard.findDenied(() -> READ)).isEqualTo(READ);
  }

  @Test
  void whoMakesTooManyRequestsHasToWait() {
    roles.limit(2);
    reloadRoles();
    assertThat(guard.checkRateLimit()).isNull();
    assertThat(guard.checkRateLimit()).isNull();
    assertThat(guard.checkRateLimit())
        .isEqualTo(
            new Failure.Overloaded(
                "too many requests for role \"alice\": its limit is 2 a second",
                Duration.ofMillis(501)));
    assertThatThrownBy(
            roles.access.sessionHook(Roles.ALICE, 1, DatabaseDescriptor.FIRST, new AdmissionGate())
                ::beforeStatement)
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("53400"));
    roles.clock.advanceMillis(500);
    assertThat(guard.checkRateLimit()).isNull();
  }

  @Test
  void whatWasKnownCountsThroughAnElection() {
    assertThat(judged()).isEqualTo("allowed");
    roles.breakBy(new HalcyonException(new Failure.Unavailable("no leader")));
    assertThat(judged()).isEqualTo("allowed");
    assertThat(roles.access.admit("alice", "10.0.0.1")).isEqualTo(Roles.ALICE);
    assertThatThrownBy(() -> roles.access.admit("bob", "10.0.0.1")).hasMessage("no leader");
  }

  @Test
  void nothingIsAllowedOnceTheRolesHaveBeenUnreadableForLong() {
    Login login = new Login("alice", "secret");
    roles.password("secret", Duration.ofDays(1));
    assertThat(roles.access.admit(login, "10.0.0.1")).isEqualTo(Roles.ALICE);
    roles.breakBy(new HalcyonException(new Failure.Unavailable("no leader")));
    roles.clock.advanceMillis(10_001);

    assertThat(judged()).isEqualTo("Unavailable[detail=no leader]");
    assertThatThrownBy(() -> roles.access.admit(login, "10.0.0.1")).hasMessage("no leader");
    assertThatThrownBy(() -> roles.access.admit("alice", "10.0.0.1")).hasMessage("no leader");
    assertThatThrownBy(() -> roles.access.require(Roles.ALICE, RequestCategory.KEY_VALUE))
        .hasMessage("no leader");
    assertThat(guard.checkRateLimit()).isNull();
    assertThat(guard.checkStream(() -> READ)).isInstanceOf(Failure.Unavailable.class);
  }

  @Test
  void aRoutersCertificateAdministersWithoutTheCatalog() {
    Caller operator = roles.access.admitMember("10.0.0.1");
    roles.breakBy(new HalcyonException(new Failure.Unavailable("no leader")));
    roles.clock.advanceMillis(10_001);

    assertThat(roles.access.admitMember("10.0.0.1")).isEqualTo(operator);
    roles.access.require(operator, RequestCategory.ADMINISTRATION);
    assertThatThrownBy(() -> roles.access.admit(operator.name(), "10.0.0.1"))
        .hasMessage("no leader");
  }

  @Test
  void oldRolesAreReadAgainBeforeTheyAllowAnything() {
    assertThat(judged()).isEqualTo("allowed");
    roles.clock.advanceMillis(10_001);
    assertThat(judged()).isEqualTo("allowed");

    roles.set("a/");
    roles.clock.advanceMillis(10_001);
    assertThat(judged()).startsWith("Denied");
    assertThat(guard.checkStream(() -> READ)).isInstanceOf(Failure.Denied.class);
  }
}
