package io.halcyon.router.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.halcyon.router.access.AuditTrail.Use;
import org.junit.jupiter.api.Test;

class AuditTrailTest {
  private final AuditTrail trail = new AuditTrail();

  @Test
  void countsEachUseSinceTheLastTime() {
    trail.recordAccess(Roles.ALICE, "READ", "keys 'a/'", true);
    trail.recordAccess(Roles.ALICE, "READ", "keys 'a/'", true);
    trail.recordAccess(Roles.ALICE, "READ", "keys 'b/'", false);
    assertThat(trail.take())
        .containsOnly(
            entry(new Use("alice", "10.0.0.1", "READ", "keys 'a/'", true), 2L),
            entry(new Use("alice", "10.0.0.1", "READ", "keys 'b/'", false), 1L));
    assertThat(trail.take()).isEmpty();
  }

  @Test
  void tooManyDifferentOnesAreCountedTogether() {
    for (int i = 0; i < 10_100; i++) {
      trail.recordAccess(Roles.ALICE, "READ", "keys '" + i + "/'", true);
    }
    assertThat(trail.take())
        .hasSize(10_001)
        .containsEntry(new Use("alice", "", "", "too many to tell", true), 100L);
  }
}
