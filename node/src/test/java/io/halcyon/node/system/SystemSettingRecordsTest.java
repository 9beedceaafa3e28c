package io.halcyon.node.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import org.junit.jupiter.api.Test;

class SystemSettingRecordsTest {
  private static final ClusterState STATE =
      ClusterState.newBuilder().putSettings(ClusterSettings.REPLICATION, "3").build();
  private static final SetSystemSettingRequest SET =
      SetSystemSettingRequest.newBuilder().setName("lock_timeout").setValue("5").build();

  @Test
  void resettingAllLeavesTheOtherSettingsOfTheCluster() {
    ClusterState set = SystemSettingRecords.changed(STATE, SET);

    assertThat(set.getSettingsMap()).containsEntry("sql.lock_timeout", "5");
    assertThat(SystemSettingRecords.changed(set, SetSystemSettingRequest.getDefaultInstance()))
        .isEqualTo(STATE);
  }
}
