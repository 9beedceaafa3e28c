package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Gives tables the shard keys that the user has chosen. `DISTRIBUTE BY` needs the primary key in
/// `CREATE TABLE`, where pg_dump does not write it.
final class PrimaryKeys {
  static final Pattern CLAUSE =
      Pattern.compile("\n    ADD (CONSTRAINT (?:\"(?:[^\"]|\"\")*\"|\\S+) PRIMARY KEY )");

  private static String withPartitions(String label) {
    return """
    select m.nspname || '.' || t.relname
    from pg_class c join pg_namespace n on n.oid = c.relnamespace,
         pg_class t join pg_namespace m on m.oid = t.relnamespace
    where n.nspname || '.' || c.relname = %s and c.relkind in ('r', 'p')
      and (t.oid = c.oid or t.oid in (select relid from pg_partition_tree(c.oid)))
    """
        .formatted(Sql.literal(label));
  }

  private PrimaryKeys() {}

  /// @param shardKeys for a table's label, columns of its primary key
  static List<SchemaObject> distribute(
      Database source, List<SchemaObject> dump, Map<String, List<String>> shardKeys) {
    List<SchemaObject> objects = new ArrayList<>(dump);
    shardKeys.forEach((label, columns) -> {
      List<String> tables = source.texts(withPartitions(label));
      if (tables.isEmpty()) {
        throw new MigrationException(
            "--shard-key: the source has no table %s; write SCHEMA.TABLE".formatted(label));
      }
      tables.forEach(table -> distribute(objects, table, columns));
    });
    return objects;
  }

  static void distribute(List<SchemaObject> objects, String label, List<String> columns) {
    SchemaObject key =
        objects.stream()
            .filter(each -> each.isPrimaryKey() && each.label().startsWith(label + " "))
            .findFirst()
            .orElseThrow(
                () -> new MigrationException("--shard-key: " + label + " has no primary key"));
    String constraint = key.statements().getFirst().substring(key.primaryKeyClause());
    objects.remove(key);
    objects.replaceAll(table -> {
      if (!table.kind().equals("TABLE") || !table.label().equals(label)) {
        return table;
      }
      List<String> statements = new ArrayList<>(table.statements());
      String create = statements.getFirst();
      int end = create.lastIndexOf("\n)");
      statements.set(
          0,
          "%s,\n    %s%s\nDISTRIBUTE BY (%s)"
              .formatted(
                  create.substring(0, end), constraint, create.substring(end), Sql.names(columns)));
      statements.addAll(key.statements().subList(1, key.statements().size()));
      return new SchemaObject(
          table.kind(), table.schema(), table.name(), table.address(), statements);
    });
  }
}
