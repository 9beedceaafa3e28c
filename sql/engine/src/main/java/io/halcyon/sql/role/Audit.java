package io.halcyon.sql.role;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Difference;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes down who has changed what of the schema and of the roles: a line of the logger
/// `halcyon.audit` for each statement. Names only: statements may hold passwords. Stateless.
public final class Audit {
  private static final Logger log = LoggerFactory.getLogger("halcyon.audit");

  private Audit() {}

  /// @param did the command tag
  public static void changed(
      String user, String did, CatalogSnapshot before, CatalogSnapshot after) {
    if (!log.isInfoEnabled()) {
      return;
    }
    List<String> names = Lists.map(Difference.between(before, after), each -> each.latest().name());
    log.atInfo()
        .addKeyValue("user", user)
        .addKeyValue("database", after.database().name())
        .addKeyValue("did", did)
        .addKeyValue("objects", names)
        .log("schema changed, if its transaction commits");
  }
}
