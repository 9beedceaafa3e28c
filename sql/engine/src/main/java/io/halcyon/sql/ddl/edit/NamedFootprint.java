package io.halcyon.sql.ddl.edit;

import static io.halcyon.sql.catalog.store.CatalogItem.Kind.DEFINITION;
import static io.halcyon.sql.catalog.store.CatalogItem.Kind.STRUCTURE;

import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Persistence;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ObjectName;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogItem;
import io.halcyon.sql.catalog.store.Footprint;
import io.halcyon.sql.context.SessionContext;
import java.util.List;

/// Finds the part of a DDL statement's footprint that its names reveal. Statements that process
/// rows lock it before they run, because they are costly to run twice. It omits what the user may
/// not change. Stateless.
public final class NamedFootprint {
  private NamedFootprint() {}

  /// @throws io.halcyon.sql.error.SqlError as {@link DdlReadSet#of}
  public static Footprint of(Statement statement, CatalogView view, SessionContext session) {
    PrivilegeChecker user = PrivilegeChecker.of(view.snapshot(), session);
    Footprint footprint = new Footprint();
    for (int table : DdlReadSet.of(statement, view, user)) {
      TableDescriptor target = DdlReadSet.targetTable(statement, view);
      boolean restructured =
          statement instanceof DataStatement.Truncate
              || (statement instanceof TableStatement.AlterTable
                  && target != null
                  && target.id() == table);
      addTable(view.snapshot().table(table), restructured, footprint);
    }
    if (statement instanceof TableStatement.RefreshView refresh
        && view.find(refresh.name().parts()) instanceof TableDescriptor table
        && user.owns(table.id())) {
      addTable(table, true, footprint);
    }
    if (statement instanceof TableStatement.CreateTableAs create && isPersistent(create)) {
      List<String> name = create.name().parts();
      SchemaDescriptor schema = view.schemaForNew(name);
      if (user.hasPrivilege(Privilege.CREATE, schema.id())
          && !view.snapshot().isNameTaken(schema.id(), name.getLast())) {
        footprint.write(CatalogItem.of(new ObjectName(schema.id(), name.getLast())));
        footprint.read(new CatalogItem(STRUCTURE, schema.id()));
      }
    }
    return footprint;
  }

  private static void addTable(TableDescriptor table, boolean restructured, Footprint footprint) {
    if (!table.temporary()) {
      footprint.write(new CatalogItem(DEFINITION, table.id()));
      if (restructured) {
        footprint.write(new CatalogItem(STRUCTURE, table.id()));
      }
    }
  }

  private static boolean isPersistent(TableStatement.CreateTableAs create) {
    List<String> name = create.name().parts();
    return create.persistence() != Persistence.TEMPORARY
        && !(name.size() > 1
            && name.get(name.size() - 2).equals(SchemaDescriptor.TEMPORARY.name()));
  }
}
