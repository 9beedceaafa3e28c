package io.halcyon.sql.engine.services;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.ObjectDefinitions;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.CatalogFunction;
import io.halcyon.sql.pgcatalog.Updatability;
import io.halcyon.sql.pgcatalog.deparse.ConstraintDeparser;
import io.halcyon.sql.pgcatalog.deparse.IndexDeparser;
import io.halcyon.sql.pgcatalog.deparse.ObjectComments;
import io.halcyon.sql.pgcatalog.deparse.PartitionDeparser;
import io.halcyon.sql.pgcatalog.deparse.ViewDeparser;
import io.halcyon.sql.pgcatalog.function.CatalogFunctionEvaluator;
import io.halcyon.sql.pgcatalog.schema.PgTriggers;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Deparses the objects of a catalog.
///
/// @param current supplies the statement's catalog, verified to be up to date
public record CatalogDefinitions(Supplier<CatalogView> current) implements ObjectDefinitions {
  @Override
  public @Nullable String indexDefinition(long oid, int part) {
    return IndexDeparser.index(oid, part, view().searchPath(), view().snapshot());
  }

  @Override
  public @Nullable Boolean indexProperty(long oid, int part, String property) {
    return IndexDeparser.indexProperty(oid, part, property, view().snapshot());
  }

  @Override
  public @Nullable String constraintDefinition(long oid) {
    return ConstraintDeparser.constraint(oid, view().searchPath(), view().snapshot());
  }

  @Override
  public @Nullable String viewDefinition(long oid, SessionContext session) {
    CatalogSnapshot catalog = view().snapshot();
    return catalog.find((int) oid) instanceof Relation found && found.query() != null
        ? ViewDeparser.of(found, catalog, session)
        : null;
  }

  @Override
  public @Nullable String triggerDefinition(long oid, boolean brief) {
    return PgTriggers.definition(oid, brief, view());
  }

  @Override
  public @Nullable String partitionKey(long oid, SessionContext reader) {
    return new PartitionDeparser(view().snapshot(), reader).key(oid);
  }

  @Override
  public @Nullable String partitionConstraint(long oid, SessionContext reader) {
    return new PartitionDeparser(view().snapshot(), reader).constraint(oid);
  }

  @Override
  public int updatable(long oid, boolean byTriggers, SessionContext session) {
    return Updatability.of(oid, view().snapshot(), session).commands()
        | (byTriggers ? Updatability.triggered(oid, view().snapshot()) : 0);
  }

  @Override
  public boolean updatable(long oid, int column, boolean byTriggers, SessionContext session) {
    CatalogSnapshot catalog = view().snapshot();
    if (byTriggers
        && column > 0
        && Updatability.updatesAndDeletes(Updatability.triggered(oid, catalog))) {
      return true;
    }
    Updatability found = Updatability.of(oid, catalog, session);
    // A table's column numbers have gaps where columns were dropped.
    return found.isAssignable(
        catalog.find((int) oid) instanceof ViewDescriptor || column < 1 ? column - 1 : 0);
  }

  @Override
  public @Nullable String comment(long oid, String catalog, int part) {
    return ObjectComments.comment((int) oid, catalog, part, view().snapshot());
  }

  @Override
  public @Nullable Object callCatalogFunction(
      CatalogFunction catalogFunction, List<Object> arguments, SessionContext session) {
    return new CatalogFunctionEvaluator(view(), session).evaluate(catalogFunction, arguments);
  }

  private CatalogView view() {
    return current.get();
  }
}
