package io.halcyon.sql.catalog;

import io.halcyon.sql.function.Extension;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The members of the extension `pg_cron` in one database. Unlike those of other extensions they
/// are ordinary objects, which a script creates. Immutable.
///
/// @param catalog as that database sees it
public record CronObjects(CatalogSnapshot catalog, SchemaDescriptor schema) {
  public static final String SCHEMA = "cron";

  /// The relations whose contents belong in a dump.
  public static final List<String> DUMPED =
      List.of("job", "jobid_seq", "job_run_details", "runid_seq");

  private static final List<String> INTERNAL = List.of("job_binding", "job_state", "origin_seq");

  /// Each name with its number of parameters. The two `unschedule` functions share an entry.
  private static final Set<String> FUNCTIONS =
      Set.of(
          "schedule/2",
          "schedule/3",
          "schedule_in_database/6",
          "alter_job/6",
          "unschedule/1",
          "put_job/6",
          "check_job/3",
          "is_superuser/1",
          "prepare_job/0",
          "bind_job/0");

  /// Returns null unless the extension was created in the catalog's database.
  public static @Nullable CronObjects of(CatalogSnapshot catalog) {
    SchemaDescriptor schema = catalog.schema(SCHEMA);
    return schema != null && schema.extensions().contains(Extension.PG_CRON.sqlName())
        ? new CronObjects(catalog, schema)
        : null;
  }

  /// Returns the extension's objects in each database that has them.
  public static List<CronObjects> all(CatalogSnapshot catalog) {
    return catalog.lookups().schemasWith(Extension.PG_CRON.sqlName()).stream()
        .map(schema -> new CronObjects(catalog.in(schema.database()), schema))
        .toList();
  }

  /// Returns the tables, sequences and functions.
  public List<Descriptor> members() {
    List<Descriptor> members = new ArrayList<>();
    for (Descriptor each : catalog.inSchema(schema.id())) {
      boolean member =
          each instanceof FunctionDescriptor function
              ? FUNCTIONS.contains(function.name() + "/" + function.parameters().size())
              : each instanceof Relation
                  && (DUMPED.contains(each.name()) || INTERNAL.contains(each.name()));
      if (member) {
        members.add(each);
      }
    }
    return members;
  }

  /// Returns the id of a table or sequence of the extension.
  public int idOf(String relation) {
    return Objects.requireNonNull(catalog.relation(schema.id(), relation), relation).id();
  }
}
