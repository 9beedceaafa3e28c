package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

  /// A dump has a check by itself if it is `NOT VALID`, and so may not hold for the old rows.
  private static final Set<String> AFTER_COPY =
      Set.of("CONSTRAINT", "CHECK CONSTRAINT", "INDEX", "INDEX ATTACH", "TRIGGER", "FK CONSTRAINT");

  /// No role may read or call more during the copy than afterwards.
  private static final Set<String> ACCESS = Set.of("ACL", "ROW SECURITY");

  /// A dump has these after the keys if they rely on one.
  private static final Set<String> LATE_WITH_PRIVILEGES =
      Set.of("MATERIALIZED VIEW", "VIEW", "FUNCTION", "PROCEDURE", "AGGREGATE");

  private static final Set<String> SETTINGS =
      Set.of(SchemaObject.SETTING, SchemaObject.VALUE_SETTING);

  /// @param database the target's name
  /// @param existingRoles the roles that Halcyon has
  public static SchemaPlan read(
      Database source,
      String database,
      Set<String> existingRoles,
      ServerDefaults defaults,
      SchemaChoices choices) {
    List<SchemaObject> objects = new ArrayList<>(Roles.read(source, existingRoles));
    objects.add(DatabaseProperties.access(source, database));
    objects.addAll(DatabaseProperties.publicSchema(source));
    List<SchemaObject> dump = choices.pgDump().read(source, choices.excluded());
    objects.addAll(PrimaryKeys.distribute(source, dump, choices.shardKeys()));
    // A setting may name an object of the dump.
    objects.addAll(DatabaseProperties.settings(source, database, existingRoles, defaults));
    objects.addAll(refreshes(source, objects));
    return of(objects);
  }

  /// Returns the objects that these names exclude, with their comments and privileges.
  public List<SchemaObject> namedIn(Set<String> labels) {
    Set<String> addresses = new HashSet<>();
    for (SchemaObject object : all()) {
      if (object.isNamedIn(labels) && !object.isAnnotation() && !object.address().isEmpty()) {
        addresses.add(object.address());
      }
    }
    return Lists.filter(
        all(), object -> object.isNamedIn(labels) || addresses.contains(object.address()));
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
                ViewRefresh.KIND,
                view.schema(),
                view.name(),
                view.address(),
                List.of("REFRESH MATERIALIZED VIEW " + Sql.name(view.schema(), view.name()))))
        .toList();
  }

  static SchemaPlan of(List<SchemaObject> objects) {
    SchemaPlan plan = new SchemaPlan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    Map<String, SchemaObject> late = new HashMap<>();
    boolean copied = false;
    boolean consistent = false;
    for (SchemaObject object : objects) {
      copied |= AFTER_COPY.contains(object.kind());
      consistent |= object.kind().equals("FK CONSTRAINT") || object.kind().endsWith(" DATA");
      if (object.kind().equals("ACL") && late.containsKey(object.address())) {
        plan.insertAfter(late.get(object.address()), object);
      } else if (object.isPrimaryKey()
          || ACCESS.contains(object.kind())
          || SETTINGS.contains(object.kind())
          || !(copied || consistent)) {
        plan.beforeCopy.add(object);
      } else {
        (consistent ? plan.whenConsistent : plan.afterCopy).add(object);
        if (LATE_WITH_PRIVILEGES.contains(object.kind()) && !object.address().isEmpty()) {
          late.putIfAbsent(object.address(), object);
        }
      }
    }
    return plan;
  }

  private void insertAfter(SchemaObject late, SchemaObject privileges) {
    List<SchemaObject> stage = afterCopy.contains(late) ? afterCopy : whenConsistent;
    int at = stage.indexOf(late) + 1;
    // Revoking a table's privileges also revokes its columns', so they keep the dump's order.
    while (at < stage.size() && stage.get(at).kind().equals("ACL")) {
      at++;
    }
    stage.add(at, privileges);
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
