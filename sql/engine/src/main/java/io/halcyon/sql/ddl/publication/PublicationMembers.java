package io.halcyon.sql.ddl.publication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectStatement.PublishedRelation;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Publications;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableReplication.Membership;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Changes which tables a publication lists. Adding a table needs its ownership; removing one needs
/// only that of the publication, which the caller has checked.
///
/// @param publication as it will be after the statement
record PublicationMembers(CatalogEditor editor, PublicationDescriptor publication) {
  private static final Set<String> SYSTEM_COLUMNS =
      Set.of("tableoid", "ctid", "xmin", "xmax", "cmin", "cmax");

  void add(List<PublishedRelation> written) {
    byTable(written)
        .forEach((id, entry) -> {
          TableDescriptor table = editor.snapshot().table(id);
          if (table.replication().in(publication.id()) != null) {
            editor.privilegeChecker().requireOwner(id);
            throw new SqlError(
                SqlState.DUPLICATE_OBJECT,
                "relation \"%s\" is already member of publication \"%s\""
                    .formatted(table.name(), publication.name()));
          }
          list(table, entry);
        });
  }

  void set(List<PublishedRelation> written) {
    Map<Integer, PublishedRelation> wanted = byTable(written);
    remove(Lists.filter(members(), table -> !wanted.containsKey(table.id())));
    wanted.forEach((id, entry) -> list(editor.snapshot().table(id), entry));
  }

  void drop(List<PublishedRelation> written) {
    List<TableDescriptor> tables = new ArrayList<>();
    byTable(written)
        .forEach((id, entry) -> {
          TableDescriptor table = editor.snapshot().table(id);
          if (!entry.columns().isEmpty()) {
            throw new SqlError(
                SqlState.SYNTAX_ERROR,
                "column list must not be specified in ALTER PUBLICATION ... DROP");
          }
          if (table.replication().in(publication.id()) == null) {
            throw new SqlError(
                SqlState.UNDEFINED_OBJECT,
                "relation \"%s\" is not part of the publication".formatted(table.name()));
          }
          if (entry.filter() != null) {
            throw new SqlError(
                SqlState.SYNTAX_ERROR,
                "cannot use a WHERE clause when removing a table from a publication");
          }
          tables.add(table);
        });
    remove(tables);
  }

  void removeAll() {
    remove(members());
  }

  private List<TableDescriptor> members() {
    return editor.snapshot().publications().members(publication);
  }

  private void remove(List<TableDescriptor> tables) {
    editor.cascadeEffects().run(_ -> {}, () -> tables.forEach(table -> put(table, null)));
  }

  private void put(TableDescriptor table, @Nullable Membership entry) {
    editor.put(table.withReplication(table.replication().with(publication.id(), entry)));
  }

  /// Resolves the tables. A table may be repeated only without column lists and row filters.
  private Map<Integer, PublishedRelation> byTable(List<PublishedRelation> written) {
    Map<Integer, PublishedRelation> tables = new LinkedHashMap<>();
    for (PublishedRelation entry : written) {
      TableDescriptor table = table(entry.name());
      PublishedRelation other = tables.putIfAbsent(table.id(), entry);
      if (other == null) {
        continue;
      }
      boolean filtered = entry.filter() != null || other.filter() != null;
      if (filtered || !entry.columns().isEmpty() || !other.columns().isEmpty()) {
        throw new SqlError(
            SqlState.DUPLICATE_OBJECT,
            "conflicting or redundant %s for table \"%s\""
                .formatted(filtered ? "WHERE clauses" : "column lists", table.name()));
      }
    }
    return tables;
  }

  private TableDescriptor table(QualifiedName name) {
    if (ObjectLookup.isSystemTable(editor.view(), name)) {
      throw unpublishable(name, "system table");
    }
    Relation found = editor.view().find(name.parts());
    if (found == null) {
      throw editor.view().tableOfIndex(name.parts()) == null
          ? DdlErrors.undefinedRelation(name)
          : new SqlError(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an index".formatted(name.last()));
    }
    editor.privilegeChecker().requireSchemaOf(found.id());
    if (found instanceof TableDescriptor table && Publications.isPublishable(table)) {
      return table;
    }
    if (found instanceof TableDescriptor table && table.replication().unlogged()) {
      throw unpublishable(name, "unlogged table");
    }
    throw unpublishable(
        name,
        found.statedAs() == ObjectKind.TABLE
            ? "temporary table"
            : found.statedAs().words().toLowerCase(Locale.ROOT));
  }

  private static SqlError unpublishable(QualifiedName name, String kind) {
    return invalid("cannot add relation \"%s\" to publication".formatted(name.last()))
        .withDetail("This operation is not supported for %ss.".formatted(kind));
  }

  /// Stores a table's entry. One that stays the same keeps its OID, and needs no ownership.
  private void list(TableDescriptor table, PublishedRelation written) {
    Expression condition = written.filter();
    if (condition != null && isUnrestrictable(table)) {
      throw invalid(
              "cannot use publication WHERE clause for relation \"%s\"".formatted(table.name()))
          .withDetail(
              "WHERE clause cannot be used for a partitioned table when "
                  + "publish_via_partition_root is false.");
    }
    RowFilter filter = condition == null ? null : RowFilter.of(condition, table, editor);
    String text = filter == null ? null : filter.text();
    List<Integer> columns = columns(table, written.columns());
    Membership old = table.replication().in(publication.id());
    if (old == null || !old.columns().equals(columns) || !Objects.equals(old.filter(), text)) {
      editor.privilegeChecker().requireOwner(table.id());
      put(
          table,
          new Membership(
              editor.newId(),
              publication.id(),
              columns,
              text,
              filter == null ? List.of() : filter.columns()));
    }
  }

  /// Without `publish_via_partition_root`, only the entries of the partitions themselves apply.
  private boolean isUnrestrictable(TableDescriptor table) {
    return table.partitioned() && !publication.viaRoot();
  }

  private List<Integer> columns(TableDescriptor table, List<String> names) {
    if (!names.isEmpty() && (!publication.schemas().isEmpty() || isUnrestrictable(table))) {
      throw invalid(
              "cannot use column list for relation \"%s.%s\" in publication \"%s\""
                  .formatted(
                      editor.snapshot().schemaName(table.schema()),
                      table.name(),
                      publication.name()))
          .withDetail(
              publication.schemas().isEmpty()
                  ? "Column lists cannot be specified for partitioned tables when "
                      + "publish_via_partition_root is false."
                  : "Column lists cannot be specified in publications containing FOR TABLES IN "
                      + "SCHEMA elements.");
    }
    Set<Integer> ids = new TreeSet<>();
    for (String name : names) {
      boolean system = table.column(name) == null && SYSTEM_COLUMNS.contains(name);
      if (system || !ObjectLookup.requireColumn(table, name).copied()) {
        throw new SqlError(
            SqlState.INVALID_COLUMN_REFERENCE,
            "cannot use %s column \"%s\" in publication column list"
                .formatted(system ? "system" : "generated", name));
      }
      if (!ids.add(table.columnNumber(name))) {
        throw new SqlError(
            SqlState.DUPLICATE_OBJECT,
            "duplicate column \"%s\" in publication column list".formatted(name));
      }
    }
    return List.copyOf(ids);
  }

  /// Checks the existing entries against a new value of `publish_via_partition_root`.
  void requireRootsUnrestricted() {
    for (TableDescriptor table : Lists.filter(members(), this::isUnrestrictable)) {
      Membership entry = entryOf(table);
      if (entry.filter() != null || !entry.columns().isEmpty()) {
        throw invalid(
                "cannot set parameter \"publish_via_partition_root\" to false for publication \"%s\""
                    .formatted(publication.name()))
            .withDetail(
                ("The publication contains a %s for partitioned table \"%s\", which is not allowed "
                        + "when \"publish_via_partition_root\" is false.")
                    .formatted(
                        entry.filter() == null ? "column list" : "WHERE clause", table.name()));
      }
    }
  }

  /// Checks the existing entries against new schemas.
  void requireNoColumnListsBesideSchemas() {
    if (!publication.schemas().isEmpty()
        && Lists.any(members(), table -> !entryOf(table).columns().isEmpty())) {
      throw invalid("cannot add schema to publication \"%s\"".formatted(publication.name()))
          .withDetail(
              "Schemas cannot be added if any tables that specify a column list are already part "
                  + "of the publication.");
    }
  }

  private Membership entryOf(TableDescriptor member) {
    return Objects.requireNonNull(member.replication().in(publication.id()));
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }
}
