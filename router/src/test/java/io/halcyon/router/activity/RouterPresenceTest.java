package io.halcyon.router.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.RouterStatus;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RouterPresenceTest {
  private final RouterPresence presence = new RouterPresence();

  /// Returns the missing addresses after a report of routers such as `a1`: address `a`, id 1.
  private List<String> missingAt(int minute, String... routers) {
    presence.observe(
        Stream.of(routers)
            .map(name ->
                RouterStatus.newBuilder()
                    .setAddress(name.substring(0, 1))
                    .setId(Long.parseLong(name.substring(1)))
                    .build())
            .toList(),
        minute * 60_000L);
    return presence.missing().stream().map(RouterPresence.Missing::address).toList();
  }

  @Test
  void aRouterIsMissingUntilItReturnsOrAnHourHasPassed() {
    assertThat(missingAt(1, "a1", "b2", "c3")).isEmpty();
    assertThat(missingAt(2, "a1")).containsExactly("b", "c");
    assertThat(missingAt(3, "a1", "b2")).containsExactly("c");
    assertThat(missingAt(62, "a1", "b2")).isEmpty();
  }

  @Test
  void eachNewRouterReplacesOneAndPrefersItsAddress() {
    assertThat(missingAt(1, "a1", "b2", "c3")).isEmpty();
    assertThat(missingAt(2, "a1", "c4")).containsExactly("b");
    assertThat(presence.isReplaced(3)).isTrue();
    assertThat(presence.isReplaced(2)).isFalse();
    assertThat(missingAt(30, "a1", "c4", "d5")).isEmpty();
  }

  @Test
  void aRollingRestartLeavesNoneMissingButAnOldAdditionReplacesNone() {
    assertThat(missingAt(1, "a1", "b2")).isEmpty();
    assertThat(missingAt(10, "a1", "b2", "c3")).isEmpty();
    assertThat(missingAt(11, "a1", "c3")).isEmpty();
    assertThat(missingAt(12, "a1", "c3", "d4")).isEmpty();
    assertThat(missingAt(20, "a1", "c3", "d4")).isEmpty();
    assertThat(missingAt(21, "a1", "d4")).containsExactly("c");
  }

  @Test
  void aLateReportIsIgnored() {
    assertThat(missingAt(2, "a1", "b2")).isEmpty();
    assertThat(missingAt(1, "a1")).isEmpty();
  }
}
