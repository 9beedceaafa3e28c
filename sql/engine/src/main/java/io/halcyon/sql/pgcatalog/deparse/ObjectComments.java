package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.function.Extension;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the comments on catalog objects, for `obj_description` and `pg_description`. Stateless.
public final class ObjectComments {
  private ObjectComments() {}

  /// Returns the comments on a table's constraints, keyed by constraint OID.
  public static Map<Integer, String> constraintComments(TableDescriptor table) {
    Map<Integer, String> comments = new TreeMap<>(table.constraintComments());
    for (IndexDescriptor index : table.indexes()) {
      String text = comments.remove(index.id());
      if (text != null) {
        comments.put(ConstraintDeparser.constraintId(index), text);
      }
    }
    return comments;
  }

  /// Returns the comment on an object, or null if there is none.
  ///
  /// @param system the name of the system catalog that lists the object
  /// @param part a column number; 0 for the whole object
  public static @Nullable String comment(
      int oid, String system, int part, CatalogSnapshot catalog) {
    if (system.equals("pg_extension")) {
      return InstalledExtensions.of(catalog).all().keySet().stream()
          .filter(each -> each.oid() == oid)
          .map(Extension::comment)
          .findAny()
          .orElse(null);
    }
    if (system.equals("pg_policy")) {
      return policyComment(oid, catalog);
    }
    if (system.equals("pg_constraint")) {
      return ConstraintDeparser.withConstraint(oid, catalog).stream()
          .flatMap(each ->
              each instanceof TableDescriptor table
                  ? Stream.ofNullable(constraintComments(table).get(oid))
                  : Stream.empty())
          .findAny()
          .orElse(null);
    }
    if (system.equals("pg_trigger")) {
      return TriggerDeparser.all(catalog).stream()
          .filter(each -> each.trigger().id() == oid)
          .flatMap(each -> Stream.ofNullable(each.trigger().comment()))
          .findAny()
          .orElse(null);
    }
    Descriptor found = catalog.find(oid);
    boolean fits =
        switch (system) {
          case "pg_class" -> found == null || found instanceof Relation;
          case "pg_database" -> found instanceof DatabaseDescriptor;
          case "pg_tablespace" -> found instanceof TablespaceDescriptor;
          case "pg_subscription" -> found instanceof SubscriptionDescriptor;
          case "pg_publication" -> found instanceof PublicationDescriptor;
          case "pg_proc" -> found instanceof FunctionDescriptor;
          case "pg_collation" -> found instanceof CollationDescriptor;
          case "pg_type" -> found instanceof UserDefinedType;
          case "pg_operator", "pg_cast", "pg_ts_config", "pg_ts_dict" ->
              found instanceof CustomObject custom && custom.systemTable().equals(system);
          case "pg_namespace" -> found instanceof SchemaDescriptor;
          default -> false;
        };
    if (!fits) {
      return null;
    }
    if (found != null && part == 0) {
      return found.comment();
    }
    if (found instanceof TableDescriptor table) {
      return table.columns().stream()
          .filter(column -> column.id() == part)
          .map(ColumnDescriptor::comment)
          .filter(Objects::nonNull)
          .findFirst()
          .orElse(null);
    }
    if (found instanceof ViewDescriptor view) {
      return view.columnComments().get(part - 1);
    }
    if (catalog.find(oid - CompositeDescriptor.RELATION_OFFSET)
        instanceof CompositeDescriptor type) {
      return type.commentOf(part);
    }
    TableDescriptor table = DdlDeparser.tableOfIndex(oid, catalog);
    return table == null || part != 0
        ? null
        : table.indexes().stream()
            .filter(index -> index.id() == oid)
            .map(IndexDescriptor::comment)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  /// Returns the comment on a policy, or null if there is none.
  private static @Nullable String policyComment(int oid, CatalogSnapshot catalog) {
    return catalog.secured().stream()
        .flatMap(table -> table.security().policies().stream())
        .filter(policy -> policy.id() == oid)
        .flatMap(policy -> Stream.ofNullable(policy.comment()))
        .findAny()
        .orElse(null);
  }
}
