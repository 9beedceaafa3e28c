package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.ast.Constraint.ActionKind;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Deparses the constraints of tables and domains, for `pg_get_constraintdef`. Stateless.
public final class ConstraintDeparser {
  /// Matches a domain's `value` keyword, or a string literal or quoted identifier, which is
  /// skipped.
  private static final Pattern VALUE =
      Pattern.compile("'(?:[^']|'')*'|(?<!\\.)\"value\"|\"[^\"]*\"|(?<![\\w$.])value(?![\\w$])");

  /// The start of the OID range reserved for index-backed constraints.
  private static final int CONSTRAINTS_FROM = 1 << 30;

  private ConstraintDeparser() {}

  public static int constraintId(IndexDescriptor index) {
    return CONSTRAINTS_FROM + index.id();
  }

  /// Returns the objects that may have the constraint with an OID.
  static List<Descriptor> withConstraint(int oid, CatalogSnapshot catalog) {
    return Stream.of(oid, oid - CONSTRAINTS_FROM)
        .flatMap(id -> catalog.withPart(id).stream())
        .toList();
  }

  /// Returns a constraint's definition in `ADD CONSTRAINT` syntax, or null if no constraint has
  /// that OID.
  public static @Nullable String constraint(long oid, List<String> path, CatalogSnapshot catalog) {
    for (Descriptor descriptor : withConstraint((int) oid, catalog)) {
      if (descriptor instanceof DomainDescriptor domain) {
        for (CheckDescriptor check : domain.checks()) {
          if (check.id() == oid) {
            return "CHECK ((" + domainCheck(domain, check, path, catalog) + "))";
          }
        }
      }
      if (!(descriptor instanceof TableDescriptor table)) {
        continue;
      }
      for (IndexDescriptor index : table.indexes()) {
        if (constraintId(index) == oid) {
          return key(table, index, path, catalog);
        }
      }
      for (TriggerDescriptor trigger : table.triggers()) {
        if (trigger.constraint() && trigger.id() == oid) {
          return "TRIGGER" + trigger.deferral();
        }
      }
      for (CheckDescriptor check : table.checks()) {
        if (check.id() == oid) {
          return "CHECK (("
              + ExpressionDeparser.deparse(
                  check.condition(), ExpressionDeparser.NameScope.table(table), path, catalog)
              + "))"
              + (check.validated() ? "" : " NOT VALID");
        }
      }
      for (ForeignKeyDescriptor key : table.foreignKeys()) {
        if (key.id() == oid) {
          return foreignKey(table, key, path, catalog);
        }
      }
    }
    return null;
  }

  /// Returns the definition of the constraint that an index backs.
  static String key(
      TableDescriptor table, IndexDescriptor index, List<String> path, CatalogSnapshot catalog) {
    if (index.excludes()) {
      return "EXCLUDE "
          + IndexDeparser.exclusionClause(table, index, path, catalog)
          + index.deferral();
    }
    return (index.primary() ? "PRIMARY KEY " : "UNIQUE ")
        + (index.nullsNotDistinct() ? "NULLS NOT DISTINCT (" : "(")
        + String.join(", ", IndexDeparser.names(table, index.writtenColumns()))
        + ")"
        + IndexDeparser.include(table, index)
        + index.deferral();
  }

  /// Returns the condition of a domain with `VALUE` as PostgreSQL writes it.
  public static String domainCheck(
      DomainDescriptor domain, CheckDescriptor check, List<String> path, CatalogSnapshot catalog) {
    return VALUE
        .matcher(
            ExpressionDeparser.deparse(
                check.condition(), ExpressionDeparser.NameScope.value(domain), path, catalog))
        .replaceAll(found ->
            found.group().matches("\"?value\"?")
                ? "VALUE"
                : Matcher.quoteReplacement(found.group()));
  }

  private static String foreignKey(
      TableDescriptor table, ForeignKeyDescriptor key, List<String> path, CatalogSnapshot catalog) {
    TableDescriptor parent = catalog.table(key.table());
    String schema = catalog.schemaName(parent.schema());
    return "FOREIGN KEY ("
        + String.join(", ", IndexDeparser.names(table, key.columns()))
        + ") REFERENCES "
        + QuotedName.along(path, schema, parent.name())
        + "("
        + String.join(", ", IndexDeparser.names(parent, key.referenced()))
        + ")"
        + (key.matchFull() ? " MATCH FULL" : "")
        + action(" ON UPDATE ", key.onUpdate())
        + action(" ON DELETE ", key.onDelete())
        + (key.setColumns().isEmpty()
            ? ""
            : " (" + String.join(", ", IndexDeparser.names(table, key.setColumns())) + ")")
        + key.deferral()
        + (key.validated() ? "" : " NOT VALID");
  }

  private static String action(String words, ActionKind action) {
    return action == ActionKind.NO_ACTION ? "" : words + action.name().replace('_', ' ');
  }
}
