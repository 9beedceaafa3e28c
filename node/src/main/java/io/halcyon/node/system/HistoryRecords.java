package io.halcyon.node.system;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.proto.v1.RecordBackupRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The protections and the records of backups in the cluster state
/// (docs/operate/history-protection.md). Protections cover all shards, so splits and moves need not
/// carry them. Pure.
public final class HistoryRecords {
  /// The limit applies separately to feeds, finished exports and backups, so that none crowds out
  /// another.
  private static final int PROTECTIONS_MAX = 100;

  private static final int FEEDS_PER_ROLE_MAX = 50;
  private static final int BACKUPS_MAX = 100;
  private static final int NAME_CHARS_MAX = 1_000;
  private static final long FUTURE_MILLIS_MAX = Duration.ofMinutes(10).toMillis();

  /// An expired protection stays listed, so that its alert does not end with the expiry.
  private static final long LISTED_MILLIS = Duration.ofDays(7).toMillis();

  private HistoryRecords() {}

  /// Returns the state after a change.
  ///
  /// @param protectionMax the age of its timestamp at which a protection expires
  /// @throws HalcyonException if the change is refused
  public static ClusterState changed(
      ClusterState before, HistoryChange change, long nowMillis, Duration protectionMax) {
    HistoryState history = before.getHistory();
    HistoryState after =
        switch (change.getKindCase()) {
          case PROTECT -> protect(history, change.getProtect(), nowMillis, protectionMax);
          case RELEASE -> release(history, name(change.getRelease()));
          case BACKUP -> record(history, change.getBackup(), nowMillis);
          case FORGET -> forget(history, name(change.getForget()));
          case ERASED_BEFORE -> erase(before, change.getErasedBefore(), nowMillis);
          case ERASURE_REQUESTED ->
              history.toBuilder()
                  .setErasureRequested(
                      Math.max(history.getErasureRequested(), change.getErasureRequested()))
                  .build();
          case ERASURE_COMPLETED ->
              history.toBuilder()
                  .setErasureCompleted(
                      Math.max(history.getErasureCompleted(), change.getErasureCompleted()))
                  .build();
          case START_TIMESTAMP ->
              history.toBuilder()
                  .setStartTimestamp(
                      Math.max(history.getStartTimestamp(), change.getStartTimestamp()))
                  .build();
          case KIND_NOT_SET -> history;
        };
    return with(before, after);
  }

  private static ClusterState with(ClusterState state, HistoryState history) {
    return history.equals(state.getHistory())
        ? state
        : state.toBuilder().setHistory(history).build();
  }

  private static HistoryState protect(
      HistoryState history, HistoryProtection wanted, long nowMillis, Duration protectionMax) {
    String name = name(wanted.getName());
    long timestamp = wanted.getTimestamp();
    requirePast(timestamp, nowMillis);
    long expires = HlcTimestamp.millisOf(timestamp) + protectionMax.toMillis();
    if (expires <= nowMillis || timestamp < history.getErasedBefore()) {
      throw new HalcyonException(
          new Failure.OutOfRange(
              "the history at %s cannot be protected: it %s"
                  .formatted(
                      new HlcTimestamp(timestamp),
                      expires <= nowMillis
                          ? "is older than node.replica.protection-max"
                          : "was erased")));
    }
    HistoryState others = release(history, name);
    if (wanted.hasExportRole()) {
      others = withRoomForExport(others, nowMillis);
    } else {
      requireBelowLimit(others, wanted);
    }
    int exports =
        history.getProtectionsList().stream()
            .filter(each -> each.getName().equals(name))
            .mapToInt(HistoryProtection::getExports)
            .sum();
    return others.toBuilder()
        .addProtections(
            wanted.toBuilder()
                .setName(name)
                .setExpiresMillis(expires)
                .setExports(wanted.hasExportRole() ? exports + 1 : exports))
        .build();
  }

  /// Releases a finished export if there are too many. One that has expired goes first, and then
  /// one of the role with the most. Among those, an export that has been repeated is the likeliest
  /// to be continued again.
  private static HistoryState withRoomForExport(HistoryState history, long nowMillis) {
    List<HistoryProtection> exports =
        Lists.filter(history.getProtectionsList(), HistoryProtection::hasExportRole);
    if (exports.size() < PROTECTIONS_MAX) {
      return history;
    }
    Map<Integer, Long> ofRole =
        exports.stream()
            .collect(
                Collectors.groupingBy(HistoryProtection::getExportRole, Collectors.counting()));
    Comparator<HistoryProtection> order =
        Comparator.<HistoryProtection, Boolean>comparing(
                each -> each.getExpiresMillis() > nowMillis)
            .thenComparingLong(each -> -ofRole.getOrDefault(each.getExportRole(), 0L))
            .thenComparing(each -> each.getExports() > 1)
            .thenComparingLong(HistoryProtection::getTimestamp);
    return release(history, Collections.min(exports, order).getName());
  }

  private static HistoryState erase(ClusterState state, long horizon, long nowMillis) {
    if (protectedFrom(state, nowMillis) < horizon) {
      throw new HalcyonException(new Failure.OutOfRange("a protection needs the history"));
    }
    HistoryState history = state.getHistory();
    return history.toBuilder()
        .setErasedBefore(Math.max(history.getErasedBefore(), horizon))
        .build();
  }

  private static void requireBelowLimit(HistoryState others, HistoryProtection wanted) {
    List<HistoryProtection> alike =
        Lists.filter(
            others.getProtectionsList(),
            each -> each.hasFeedRole() == wanted.hasFeedRole() && !each.hasExportRole());
    String role = wanted.getFeedRole();
    long ofRole = alike.stream().filter(each -> each.getFeedRole().equals(role)).count();
    if (alike.size() >= PROTECTIONS_MAX || (!role.isEmpty() && ofRole >= FEEDS_PER_ROLE_MAX)) {
      throw new HalcyonException(
          new Failure.Invalid(
              ("too many protections (%d each for backups and feeds, %d for the feeds of a role):"
                      + " release some with halcyon admin history release")
                  .formatted(PROTECTIONS_MAX, FEEDS_PER_ROLE_MAX)));
    }
  }

  private static HistoryState release(HistoryState history, String name) {
    return keep(history, protection -> !protection.getName().equals(name));
  }

  private static HistoryState keep(HistoryState history, Predicate<HistoryProtection> kept) {
    return history.toBuilder()
        .clearProtections()
        .addAllProtections(Lists.filter(history.getProtectionsList(), kept))
        .build();
  }

  private static HistoryState record(
      HistoryState history, RecordBackupRequest backup, long nowMillis) {
    String place = name(backup.getPlace());
    long timestamp = backup.getTimestamp();
    requirePast(timestamp, nowMillis);
    BackupRecord known =
        history.getBackupsList().stream()
            .filter(each -> each.getPlace().equals(place))
            .findAny()
            .orElse(
                BackupRecord.newBuilder().setPlace(place).setOldestTimestamp(timestamp).build());
    long oldest =
        backup.getOldestTimestamp() > 0 ? backup.getOldestTimestamp() : known.getOldestTimestamp();
    HistoryState.Builder after =
        forget(history, place).toBuilder()
            .addBackups(
                known.toBuilder()
                    .setTimestamp(Math.max(timestamp, known.getTimestamp()))
                    .setOldestTimestamp(Math.min(timestamp, oldest))
                    .setContinuous(backup.getContinuous())
                    .setPartial(backup.getPartial())
                    .setIntervalMillis(backup.getIntervalMillis()));
    if (after.getBackupsCount() > BACKUPS_MAX) {
      after
          .removeBackups(toEvict(after.getBackupsList()))
          .setBackupsEvicted(history.getBackupsEvicted() + 1);
    }
    return after.build();
  }

  /// Single backups go first, so that many of them cannot end the alerts of a series.
  private static int toEvict(List<BackupRecord> records) {
    return IntStream.range(0, records.size() - 1)
        .filter(index -> {
          BackupRecord record = records.get(index);
          return !record.getContinuous()
              && record.getIntervalMillis() == 0
              && record.getOldestTimestamp() == record.getTimestamp();
        })
        .findFirst()
        .orElse(0);
  }

  private static HistoryState forget(HistoryState history, String place) {
    return history.toBuilder()
        .clearBackups()
        .addAllBackups(
            Lists.filter(history.getBackupsList(), each -> !each.getPlace().equals(place)))
        .build();
  }

  /// Checks a name or place, and removes the parts of a URL in it that can hold secrets.
  private static String name(String given) {
    if (given.isEmpty() || given.length() > NAME_CHARS_MAX) {
      throw new HalcyonException(
          new Failure.Invalid(
              "a name or place must have 1 to %d characters, not %d"
                  .formatted(NAME_CHARS_MAX, given.length())));
    }
    return given.replaceFirst("://[^/]*@", "://").replaceFirst("(?s)(://[^?]*)\\?.*", "$1");
  }

  private static void requirePast(long timestamp, long nowMillis) {
    if (timestamp <= 0 || HlcTimestamp.millisOf(timestamp) > nowMillis + FUTURE_MILLIS_MAX) {
      throw new HalcyonException(
          new Failure.Invalid("not a timestamp of the past: " + Long.toUnsignedString(timestamp)));
    }
  }

  /// Returns the state without the protections that expired long ago.
  public static ClusterState pruned(ClusterState state, long nowMillis) {
    return with(
        state,
        keep(state.getHistory(), each -> nowMillis - each.getExpiresMillis() < LISTED_MILLIS));
  }

  /// Returns the oldest protected timestamp; `Long.MAX_VALUE` if there is none.
  public static long protectedFrom(ClusterState state, long nowMillis) {
    return state.getHistory().getProtectionsList().stream()
        .filter(each -> nowMillis < each.getExpiresMillis())
        .mapToLong(HistoryProtection::getTimestamp)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
