package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTableProvider;
import java.util.List;
import java.util.stream.Stream;

/// Provides the tables of `pg_catalog` that describe objects and settings.
public final class SchemaTables implements SystemTableProvider {
  @Override
  public List<SystemTable> tables() {
    return Stream.of(
            PgRelations.tables(),
            PgConstraints.tables(),
            PgDependencies.tables(),
            PgTypes.tables(),
            PgOperatorClasses.tables(),
            PgSharedDependencies.tables(),
            PgTextSearch.tables(),
            PgSettings.tables(),
            PgInitialPrivileges.tables(),
            PgEncodings.tables(),
            PgFunctions.tables(),
            PgServer.tables(),
            PgViews.tables(),
            PgDefaultAcl.tables(),
            PgExtensions.tables(),
            PgTriggers.tables(),
            PgPartitions.tables(),
            PgPolicies.tables(),
            PgPublications.tables(),
            PgSession.tables())
        .flatMap(List::stream)
        .toList();
  }
}
