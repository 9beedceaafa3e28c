package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/// The objects to create in Halcyon, in three stages.
///
/// @param beforeCopy roles, settings, tables with their primary keys, functions and privileges
/// @param afterCopy what holds for each table by itself: indexes, other constraints and triggers
/// @param whenConsistent what needs all tables at one point of the stream: foreign keys and the
///   rows of materialized views, with whatever the dump has after them
public record SchemaPlan(
    List<SchemaObject> beforeCopy,
    List<SchemaObject> afterCopy,
    List<SchemaObject> whenConsistent) {
  /// What a session needs to run the statements, as a dump would set it.
  public static final String SESSION = "set check_function_bodies = off";

  private static final Set<String> AFTER_COPY =
      Set.of("CONSTRAINT", "INDEX", "INDEX ATTACH", "TRIGGER", "FK CONSTRAINT");

  /// No role may read or call more during the copy than afterwards.
  private static final Set<String> ACCESS = Set.of("ACL", "ROW SECURITY");

  /// @param database the target's name
  /// @param existingRoles the roles that Halcyon has
  public static SchemaPlan read(
      Database source, String database, Set<String> existingRoles, SchemaChoices choices) {
    List<SchemaObject> objects = new ArrayList<>(Roles.read(source, existingRoles));
    objects.addAll(DatabaseProperties.read(source, database, existingRoles));
    List<SchemaObject> dump = choices.pgDump().read(source, choices.excluded());
    objects.addAll(PrimaryKeys.distribute(source, dump, choices.shardKeys()));
    objects.removeIf(object -> object.isNamedIn(choices.excluded()));
    objects.addAll(refreshes(source, objects));
    return of(objects);
  }

  /// Refreshes in the dump's order, so that a view comes after those that it reads.
  private static List<SchemaObject> refreshes(Database source, List<SchemaObject> objects) {
    List<Fields> populated =
        source.query("select schemaname, matviewname from pg_matviews where ispopulated");
    return objects.stream()
        .filter(view -> view.kind().equals("MATERIALIZED VIEW"))
        .filter(view -> populated.contains(new Fields(List.of(view.schema(), view.name()))))
        .map(view ->
            new SchemaObject(
                "MATERIALIZED VIEW DATA",
                view.schema(),
                view.name(),
                List.of("REFRESH MATERIALIZED VIEW " + Sql.name(view.schema(), view.name()))))
        .toList();
  }

  static SchemaPlan of(List<SchemaObject> objects) {
    SchemaPlan plan = new SchemaPlan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    boolean copied = false;
    boolean consistent = false;
    for (SchemaObject object : objects) {
      copied |= AFTER_COPY.contains(object.kind());
      consistent |= object.kind().equals("FK CONSTRAINT") || object.kind().endsWith(" DATA");
      if (object.isPrimaryKey() || ACCESS.contains(object.kind()) || !(copied || consistent)) {
        plan.beforeCopy.add(object);
      } else {
        (consistent ? plan.whenConsistent : plan.afterCopy).add(object);
      }
    }
    return plan;
  }

  public List<SchemaObject> all() {
    return List.of(beforeCopy, afterCopy, whenConsistent).stream().flatMap(List::stream).toList();
  }

  public SchemaPlan without(Collection<SchemaObject> objects) {
    return new SchemaPlan(
        Lists.filter(beforeCopy, object -> !objects.contains(object)),
        Lists.filter(afterCopy, object -> !objects.contains(object)),
        Lists.filter(whenConsistent, object -> !objects.contains(object)));
  }
}
