package io.halcyon.node.system;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.SetSystemSettingRequest;

/// The settings of `ALTER SYSTEM` in the cluster state. Routers validate their meaning; this bounds
/// their size. Stateless.
public final class SystemSettingRecords {
  private static final int VALUE_CHARS_MAX = 1_024;
  private static final int SETTINGS_MAX = 128;

  private SystemSettingRecords() {}

  /// @throws HalcyonException with `Invalid`
  public static ClusterState changed(ClusterState before, SetSystemSettingRequest request) {
    ClusterState.Builder after = before.toBuilder();
    String key = ClusterSettings.SQL_PREFIX + request.getName();
    if (request.hasValue()) {
      require(request.getName().matches("[a-z0-9_.]{1,64}"), "not the name of a setting");
      require(
          request.getValue().length() <= VALUE_CHARS_MAX,
          "a value of ALTER SYSTEM may have " + VALUE_CHARS_MAX + " characters");
      after.putSettings(key, request.getValue());
      require(after.getSettingsCount() <= SETTINGS_MAX, "too many settings");
    } else if (request.getName().isEmpty()) {
      before.getSettingsMap().keySet().stream()
          .filter(each -> each.startsWith(ClusterSettings.SQL_PREFIX))
          .forEach(after::removeSettings);
    } else {
      after.removeSettings(key);
    }
    return after.build();
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new HalcyonException(new Failure.Invalid(problem));
    }
  }
}
