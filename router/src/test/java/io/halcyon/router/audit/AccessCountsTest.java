package io.halcyon.router.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.halcyon.router.audit.AccessCounts.Use;
import org.junit.jupiter.api.Test;

class AccessCountsTest {
  private final AccessCounts counts = new AccessCounts();

  @Test
  void countsEachUseSinceTheLastTime() {
    counts.count(new Use("alice", "10.0.0.1", "READ", "keys 'a/'", true));
    counts.count(new Use("alice", "10.0.0.1", "READ", "keys 'a/'", true));
    counts.count(new Use("alice", "10.0.0.1", "READ", "keys 'b/'", false));
    assertThat(counts.take())
        .containsOnly(
            entry(new Use("alice", "10.0.0.1", "READ", "keys 'a/'", true), 2L),
            entry(new Use("alice", "10.0.0.1", "READ", "keys 'b/'", false), 1L));
    assertThat(counts.take()).isEmpty();
  }

  @Test
  void tooManyDifferentOnesAreCountedTogether() {
    for (int i = 0; i < 10_100; i++) {
      counts.count(new Use("alice", "10.0.0.1", "READ", "keys '" + i + "/'", true));
    }
    assertThat(counts.take())
        .hasSize(10_001)
        .containsEntry(new Use("alice", "", "", "too many to tell", true), 100L);
  }
}
