package io.halcyon.sql.pgcatalog.information;

import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTableProvider;
import java.util.List;
import java.util.stream.Stream;

/// Provides the views of `information_schema`.
public final class InformationTables implements SystemTableProvider {
  @Override
  public List<SystemTable> tables() {
    return Stream.of(
            InformationSchema.tables(),
            InformationTablePrivileges.tables(),
            InformationColumns.tables(),
            InformationTypeUsage.tables(),
            InformationDependencies.tables(),
            InformationObjectPrivileges.tables(),
            InformationConstraints.tables())
        .flatMap(List::stream)
        .toList();
  }
}
