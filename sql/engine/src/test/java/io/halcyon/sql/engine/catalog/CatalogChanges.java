package io.halcyon.sql.engine.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.engine.EngineRunner;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The catalog of the lease simulation, which has a role and three databases with a table each, and
/// its changes. Immutable.
final class CatalogChanges {
  enum Kind {
    SCHEMA,
    GRANT,
    CACHING,
    TWO_DATABASES,
    ROLE
  }

  final Map<byte[], byte[]> rows;
  final List<Integer> databases;
  private final CatalogSnapshot plain;
  private final CatalogSnapshot cached;

  CatalogChanges() {
    EngineRunner sql = new EngineRunner();
    List<String> names = List.of("a", "b", "c");
    sql.run("create role r");
    names.forEach(name -> sql.run("create database " + name));
    List<EngineRunner> sessions = Lists.map(names, sql::in);
    sessions.forEach(each -> each.run("create table t (id int primary key)"));
    plain = sql.engine.catalog();
    sessions.forEach(each -> each.engine.releaseCatalogLease());
    sql.engine.releaseCatalogLease();
    rows = sql.storage.committed();
    sessions.forEach(each -> each.run("alter table t set (cached = on)"));
    cached = sql.engine.catalog();
    databases = Lists.map(names, name -> plain.requireDatabase(name).id());
  }

  /// Edits the catalog, and returns the databases whose sessions can notice that.
  Set<Integer> apply(Kind kind, CatalogEdit edit, int database, RandomGenerator random) {
    CatalogSnapshot catalog = edit.snapshot();
    RoleDescriptor role = Objects.requireNonNull(catalog.role("r"));
    TableDescriptor table = table(catalog, database);
    int next = databases.get((databases.indexOf(database) + 1) % databases.size());
    switch (kind) {
      case SCHEMA -> edit.put(commented(catalog, database, random));
      case GRANT -> {
        boolean granted = role.has(Privilege.SELECT, table.id());
        edit.put(role.with(table.id(), granted ? Set.of() : Set.of(Privilege.SELECT)));
      }
      case CACHING -> edit.put(table(table.cached() ? plain : cached, database));
      case TWO_DATABASES -> {
        edit.put(commented(catalog, database, random));
        edit.put(commented(catalog, next, random));
      }
      case ROLE -> edit.put(role.withSettings(Map.of("app.n", Long.toString(random.nextLong()))));
    }
    return switch (kind) {
      case SCHEMA, GRANT, CACHING -> Set.of(database);
      case TWO_DATABASES -> Set.of(database, next);
      case ROLE -> Set.copyOf(databases);
    };
  }

  private static SchemaDescriptor schema(CatalogSnapshot catalog, int database) {
    return Objects.requireNonNull(catalog.in(database).schema(SchemaDescriptor.PUBLIC_NAME));
  }

  private static TableDescriptor table(CatalogSnapshot catalog, int database) {
    int schema = schema(catalog, database).id();
    return (TableDescriptor) Objects.requireNonNull(catalog.in(database).relation(schema, "t"));
  }

  private static SchemaDescriptor commented(
      CatalogSnapshot catalog, int database, RandomGenerator random) {
    SchemaDescriptor schema = schema(catalog, database);
    return new SchemaDescriptor(
        schema.id(), database, schema.name(), Long.toString(random.nextLong()));
  }
}
