package io.halcyon.cli.migrate.schema;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/// An object of the source, and the statements that create it in Halcyon.
///
/// @param kind pg_dump's, such as `TABLE` or `FK CONSTRAINT`, or one of this package's
/// @param schema empty for an object outside of schemas
/// @param name pg_dump's; that of a constraint, trigger or default begins with its table's
/// @param address its catalog and OID in the source, as in `1259/16385`; for a comment or
///   privileges, those of the object that has them; empty if the dump does not tell
public record SchemaObject(
    String kind, String schema, String name, String address, List<String> statements) {
  /// A setting that changes no value.
  public static final String SETTING = "SETTING";

  /// A setting that decides how values are read, computed or printed.
  public static final String VALUE_SETTING = "SETTING THAT CHANGES VALUES";

  /// A membership in a predefined role that Halcyon lacks.
  static final String PREDEFINED_MEMBERSHIP = "PREDEFINED ROLE MEMBERSHIP";

  private static final Set<String> OPTIONAL =
      Set.of(SETTING, PREDEFINED_MEMBERSHIP, "COMMENT", "STATISTICS");

  SchemaObject(String kind, String name, String statement) {
    this(kind, "", name, "", List.of(statement));
  }

  /// Returns the name for messages and `--exclude`. A role or database often has the name of a
  /// schema.
  public String label() {
    if (kind.equals(Roles.KIND) || kind.equals("DATABASE")) {
      return kind.toLowerCase(Locale.ROOT) + " " + name;
    }
    return schema.isEmpty() ? name : schema + "." + name;
  }

  /// Returns whether a migration leaves the object out if Halcyon refuses it.
  public boolean isOptional() {
    return OPTIONAL.contains(kind) || isGrantOnBuiltIn();
  }

  /// Returns whether it only widens access to an object of the system or of an extension. Managed
  /// services make such grants to their own roles, and a customer cannot revoke them.
  public boolean isGrantOnBuiltIn() {
    return kind.equals("ACL")
        && (schema.isEmpty()
            ? name.matches("SCHEMA (pg_catalog|information_schema)")
            : address.isEmpty())
        && statements.stream().noneMatch(sql -> sql.matches("(?s)REVOKE .* FROM PUBLIC;?"));
  }

  /// Returns whether it is the comment or the privileges of another object.
  public boolean isAnnotation() {
    return kind.equals("COMMENT") || kind.equals("ACL");
  }

  /// Returns whether one of the names is the object's own, or its schema's.
  boolean isNamedIn(Set<String> labels) {
    return labels.contains(label()) || (!schema.isEmpty() && labels.contains(schema));
  }

  boolean isPrimaryKey() {
    return kind.equals("CONSTRAINT") && primaryKeyClause() >= 0;
  }

  /// Returns where `CONSTRAINT name PRIMARY KEY` begins in the first statement, or -1.
  int primaryKeyClause() {
    var clause = PrimaryKeys.CLAUSE.matcher(statements.getFirst());
    return clause.find() ? clause.start(1) : -1;
  }
}
