package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.KeyBlocks;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.type.AsciiMarks;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;

/// Deparses the parts of a table into SQL that recreates them in another table, for `CREATE TABLE …
/// LIKE`.
public final class TableDeparser {
  private final TableDescriptor table;
  private final CatalogSnapshot catalog;
  private final Predicate<String> including;

  /// @param including tests an upper-case `INCLUDING` keyword, such as `DEFAULTS`
  public TableDeparser(
      TableDescriptor table, CatalogSnapshot catalog, Predicate<String> including) {
    this.table = table;
    this.catalog = catalog;
    this.including = including;
  }

  /// Returns the table elements for `CREATE TABLE`: columns and constraints.
  public List<String> elements() {
    List<String> elements = new ArrayList<>();
    DdlDeparser.visibleColumns(table).forEach(column -> elements.add(column(column)));
    if (including.test("CONSTRAINTS")) {
      for (CheckDescriptor check : table.checks()) {
        elements.add(
            "CONSTRAINT %s CHECK (%s)"
                .formatted(QuotedName.of(check.name()), deparse(check.condition())));
      }
    }
    for (IndexDescriptor index : indexes()) {
      if (index.constraint()) {
        elements.add(ConstraintDeparser.key(table, index, List.of(), catalog));
      }
    }
    return elements;
  }

  /// Returns the statements to run after `CREATE TABLE`: indexes and comments.
  ///
  /// @param name the SQL name of the new table
  public List<String> followUpStatements(String name) {
    List<String> statements = new ArrayList<>();
    for (IndexDescriptor index : indexes()) {
      if (!index.constraint()) {
        statements.add(
            "CREATE %sINDEX ON %s %s"
                .formatted(
                    index.unique() ? "UNIQUE " : "",
                    name,
                    IndexDeparser.indexClause(table, index, List.of(), catalog)));
      }
    }
    for (ColumnDescriptor column : DdlDeparser.visibleColumns(table)) {
      String comment = column.comment();
      if (comment != null && including.test("COMMENTS")) {
        statements.add(
            "COMMENT ON COLUMN %s.%s IS %s"
                .formatted(name, QuotedName.of(column.name()), QuotedLiteral.of(comment)));
      }
    }
    return statements;
  }

  /// Returns the shard key columns; empty unless the primary key is copied.
  public List<String> distribution() {
    if (!table.hasPrimaryKey() || !including.test("INDEXES")) {
      return List.of();
    }
    IndexDescriptor key = table.primary();
    return key.columns().stream()
        .limit(key.partCount())
        .map(id -> table.columnById(id).name())
        .toList();
  }

  /// Returns whether the {@link #distribution} was declared.
  public boolean isDistributed() {
    return table.keyBlocks() == KeyBlocks.DISTRIBUTED && !distribution().isEmpty();
  }

  private List<IndexDescriptor> indexes() {
    return including.test("INDEXES") ? DdlDeparser.visibleIndexes(table) : List.of();
  }

  private String column(ColumnDescriptor column) {
    SqlType type = column.sqlType();
    String typeName =
        type.declaredOid() < CatalogSnapshot.FIRST_USER_ID && type.domain() == null
            ? TypeNames.display(type, column.modifier())
            : DdlDeparser.typeName(type, List.of(), catalog);
    return QuotedName.of(column.name())
        + " "
        + typeName
        + DdlDeparser.collateClause(column.collation(), List.of(), catalog)
        + (column.notNull() ? " NOT NULL" : "")
        + value(column);
  }

  private String value(ColumnDescriptor column) {
    String text = column.defaultText();
    if (text == null) {
      return "";
    }
    return switch (column.generated()) {
      case NO -> including.test("DEFAULTS") ? " DEFAULT (" + deparse(text) + ")" : "";
      case STORED ->
          including.test("GENERATED") ? " GENERATED ALWAYS AS (" + deparse(text) + ") STORED" : "";
      case IDENTITY_ALWAYS -> identity("ALWAYS", text);
      case IDENTITY_BY_DEFAULT -> identity("BY DEFAULT", text);
    };
  }

  private String identity(String when, String text) {
    if (!including.test("IDENTITY")) {
      return "";
    }
    SequenceDescriptor like =
        (SequenceDescriptor)
            Objects.requireNonNull(catalog.find(RegclassIds.regclassIds(text).getFirst()));
    return String.format(
        Locale.ROOT,
        " GENERATED %s AS IDENTITY (START %d INCREMENT %d MINVALUE %d MAXVALUE %d CACHE %d %s)",
        when,
        like.start(),
        like.increment(),
        like.min(),
        like.max(),
        like.cache(),
        like.cycle() ? "CYCLE" : "NO CYCLE");
  }

  private String deparse(String stored) {
    return AsciiMarks.removed(TextPrinter.withSchemas(catalog).expression(stored, table));
  }
}
