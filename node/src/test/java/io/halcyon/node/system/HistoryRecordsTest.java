package io.halcyon.node.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.RecordBackupRequest;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistoryRecordsTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long NOW = 1_000 * HOUR;

  private ClusterState state = ClusterState.getDefaultInstance();

  private static long hoursAgo(int hours) {
    return HlcTimestamp.packMillis(NOW - hours * HOUR);
  }

  private void change(HistoryChange.Builder change) {
    state =
        HistoryRecords.changed(state, change.build(), NOW, ReplicaConfig.DEFAULT.protectionMax());
  }

  private void protect(String name, long timestamp) {
    change(
        HistoryChange.newBuilder()
            .setProtect(HistoryProtection.newBuilder().setName(name).setTimestamp(timestamp)));
  }

  private void protectFeed(String role, int number) {
    change(
        HistoryChange.newBuilder()
            .setProtect(
                HistoryProtection.newBuilder()
                    .setName(role + number)
                    .setFeedRole(role)
                    .setTimestamp(hoursAgo(0))));
  }

  private void backup(String place, long timestamp, long oldest) {
    change(
        HistoryChange.newBuilder()
            .setBackup(
                RecordBackupRequest.newBuilder()
                    .setPlace(place)
                    .setTimestamp(timestamp)
                    .setOldestTimestamp(oldest)));
  }

  @Test
  void theOldestProtectionCountsUntilItMovesOrIsReleased() {
    protect("a", hoursAgo(30));
    protect("b", hoursAgo(5));
    assertThat(HistoryRecords.protectedFrom(state, NOW)).isEqualTo(hoursAgo(30));
    protect("a", hoursAgo(1));
    assertThat(HistoryRecords.protectedFrom(state, NOW)).isEqualTo(hoursAgo(5));
    change(HistoryChange.newBuilder().setRelease("b"));
    assertThat(HistoryRecords.protectedFrom(state, NOW)).isEqualTo(hoursAgo(1));
  }

  @Test
  void aProtectionExpiresAtTheBoundAndStaysListedForAWeek() {
    protect("a", hoursAgo(0));

    assertThat(HistoryRecords.protectedFrom(state, NOW + 71 * HOUR)).isEqualTo(hoursAgo(0));
    assertThat(HistoryRecords.protectedFrom(state, NOW + 72 * HOUR)).isEqualTo(Long.MAX_VALUE);
    assertThat(HistoryRecords.pruned(state, NOW + 239 * HOUR)).isSameAs(state);
    assertThat(HistoryRecords.pruned(state, NOW + 240 * HOUR).getHistory().getProtectionsList())
        .isEmpty();
  }

  @Test
  void aStateOfAnEarlierVersionGainsNoField() {
    assertThat(HistoryRecords.pruned(state, NOW).hasHistory()).isFalse();
  }

  @Test
  void badRequestsAreRefused() {
    assertThatThrownBy(() -> protect("a", hoursAgo(73))).hasMessageContaining("protection-max");
    assertThatThrownBy(() -> protect("a", hoursAgo(-1))).hasMessageContaining("of the past");
    assertThatThrownBy(() -> protect("a", -1)).hasMessageContaining("of the past");
    assertThatThrownBy(() -> protect("", hoursAgo(1))).hasMessageContaining("1 to 1000");
  }

  @Test
  void aRoleCannotUseUpTheProtectionsOfOthersOrOfBackups() {
    for (String role : List.of("alice", "bob")) {
      IntStream.range(0, 50).forEach(i -> protectFeed(role, i));
      assertThatThrownBy(() -> protectFeed(role, 50)).hasMessageContaining("too many");
    }
    assertThatThrownBy(() -> protectFeed("carol", 0)).hasMessageContaining("too many");
    protectFeed("alice", 0);
    protect("backup", hoursAgo(0));

    assertThat(state.getHistory().getProtectionsCount()).isEqualTo(101);
  }

  private void export(String name, int role, int hours) {
    change(
        HistoryChange.newBuilder()
            .setProtect(
                HistoryProtection.newBuilder()
                    .setName(name)
                    .setFeedRole("alice")
                    .setExportRole(role)
                    .setTimestamp(hoursAgo(hours))));
  }

  @Test
  void finishedExportsUseUpNoFeedsAndDisplaceOnlyTheirLike() {
    export("of another role", 2, 9);
    export("nightly", 1, 32);
    export("nightly", 1, 8);
    export("oldest", 1, 7);
    IntStream.range(0, 98).forEach(i -> export("once " + i, 1, 1));
    IntStream.range(0, 50).forEach(i -> protectFeed("alice", i));

    assertThat(state.getHistory().getProtectionsList())
        .extracting(HistoryProtection::getName)
        .hasSize(150)
        .contains("of another role", "nightly")
        .doesNotContain("oldest");
  }

  @Test
  void aPlaceHasOneRecordWithoutSecrets() {
    backup("s3://key:secret@bucket/shop?token=secret", hoursAgo(9), 0);
    backup("s3://bucket/shop", hoursAgo(2), 0);
    assertThat(state.getHistory().getBackupsList())
        .containsExactly(
            BackupRecord.newBuilder()
                .setPlace("s3://bucket/shop")
                .setOldestTimestamp(hoursAgo(9))
                .setTimestamp(hoursAgo(2))
                .build());

    backup("s3://bucket/shop", hoursAgo(1), hoursAgo(2));
    assertThat(state.getHistory().getBackups(0).getOldestTimestamp()).isEqualTo(hoursAgo(2));
  }

  @Test
  void recordsBeyondTheBoundAreCounted() {
    IntStream.range(0, 103).forEach(i -> backup("/b" + i, hoursAgo(1), 0));

    assertThat(state.getHistory().getBackupsCount()).isEqualTo(100);
    assertThat(state.getHistory().getBackups(0).getPlace()).isEqualTo("/b3");
    assertThat(state.getHistory().getBackupsEvicted()).isEqualTo(3);
  }

  @Test
  void singleBackupsDoNotEvictASeries() {
    backup("/series", hoursAgo(1), hoursAgo(9));
    IntStream.range(0, 103).forEach(i -> backup("/b" + i, hoursAgo(1), 0));

    assertThat(state.getHistory().getBackups(0).getPlace()).isEqualTo("/series");
  }

  @Test
  void historyIsEitherProtectedOrErased() {
    var erase = HistoryChange.newBuilder().setErasedBefore(hoursAgo(2));
    protect("a", hoursAgo(3));
    assertThatThrownBy(() -> change(erase)).hasMessageContaining("a protection needs");

    protect("a", hoursAgo(2));
    change(erase);
    assertThatThrownBy(() -> protect("b", hoursAgo(3))).hasMessageContaining("was erased");
  }
}
