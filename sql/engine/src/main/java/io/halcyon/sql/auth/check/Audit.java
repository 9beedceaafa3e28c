package io.halcyon.sql.auth.check;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DescriptorDiff;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs changes to the schema and to roles, with their users: one line per statement to the logger
/// `halcyon.audit`. Only object names are logged, because statements may contain passwords.
/// Stateless.
public final class Audit {
  private static final Logger log = LoggerFactory.getLogger("halcyon.audit");

  private Audit() {}

  /// @param did the command tag
  public static void changed(
      String user, String did, CatalogSnapshot before, CatalogSnapshot after) {
    if (!log.isInfoEnabled()) {
      return;
    }
    List<String> names =
        Lists.map(DescriptorDiff.between(before, after), each -> each.latest().name());
    log.atInfo()
        .addKeyValue("user", user)
        .addKeyValue("database", after.database().name())
        .addKeyValue("did", did)
        .addKeyValue("objects", names)
        .log("schema changed, if its transaction commits");
  }

  /// Records an `ALTER SYSTEM`, whether or not it succeeded.
  ///
  /// @param name null for all settings
  /// @param value null unless the value is valid
  public static void alteredSystem(
      String user, String did, @Nullable String name, @Nullable String value, String sqlState) {
    log.atInfo()
        .addKeyValue("user", user)
        .addKeyValue("did", did)
        .addKeyValue("setting", name == null ? "ALL" : "%.200s".formatted(name))
        .addKeyValue("value", value == null ? "" : "%.1024s".formatted(value))
        .addKeyValue("sqlstate", sqlState)
        .log("system setting");
  }
}
