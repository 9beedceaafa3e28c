package io.halcyon.router.health;

import io.halcyon.router.admin.Finding;
import io.halcyon.router.admin.Finding.Severity;
import io.halcyon.router.health.ReplicationStatus.Slot;
import io.halcyon.router.health.ReplicationStatus.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds subscriptions and slots that have stopped or fallen behind. The limits are those of the
/// alerts. Pure.
final class ReplicationFindings {
  private static final long SUBSCRIPTION_LAG_SECONDS_MAX = 60;
  private static final long SLOT_LAG_SECONDS_MAX = 3_600;

  private ReplicationFindings() {}

  static List<Finding> of(ReplicationStatus status, Audience audience) {
    boolean named = audience == Audience.OPERATOR;
    return Stream.concat(
            status.subscriptions().stream().map(each -> ofSubscription(each, named)),
            status.slots().stream().map(each -> ofSlot(each, named)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Finding> ofSubscription(Subscription subscription, boolean named) {
    String where =
        named
            ? "subscription " + subscription.name() + " in database " + subscription.database()
            : "subscription";
    String reason = named && !subscription.error().isEmpty() ? ": " + subscription.error() : "";
    if (subscription.isStopped()) {
      return warning(
          where,
          "an error has stopped it" + reason,
          "see halcyon_subscriptions; correct the row or the table, or skip the transaction with ALTER SUBSCRIPTION ... SKIP; enable the subscription if it is disabled");
    }
    if (subscription.isDisabled()) {
      return Optional.of(
          new Finding(
              Severity.NOTICE,
              where,
              "it is disabled, and its slot holds history on the source",
              "enable it with ALTER SUBSCRIPTION ... ENABLE, or drop it"));
    }
    if (subscription.isRetrying()) {
      return warning(
          where,
          "it has been interrupted and is retrying" + reason,
          "check that the source runs, that every router can reach it, and that the slot exists");
    }
    return subscription.lagSeconds() > SUBSCRIPTION_LAG_SECONDS_MAX
        ? warning(
            where,
            "it is %s behind its source".formatted(text(subscription.lagSeconds())),
            "look for a large transaction on the source, and for locks on the subscribed tables")
        : Optional.empty();
  }

  private static Optional<Finding> ofSlot(Slot slot, boolean named) {
    String where = named ? "replication slot " + slot.name() : "replication slot";
    if (slot.lost()) {
      return warning(
          where,
          "it is lost, because its history has expired",
          "drop it with pg_drop_replication_slot, and let its client copy the tables again");
    }
    return slot.lagSeconds() > SLOT_LAG_SECONDS_MAX
        ? warning(
            where,
            "it holds %s of history on all nodes, and has %s reader"
                .formatted(text(slot.lagSeconds()), slot.active() ? "a" : "no"),
            "check that its client runs and confirms positions; if the client is retired, drop the slot with pg_drop_replication_slot")
        : Optional.empty();
  }

  private static Optional<Finding> warning(String where, String what, String advice) {
    return Optional.of(new Finding(Severity.WARNING, where, what, advice));
  }

  private static String text(double seconds) {
    return BackupFindings.text(Duration.ofSeconds((long) seconds));
  }
}
