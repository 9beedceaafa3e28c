package io.halcyon.sql.ddl.relation;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TableStatement.TableElement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.index.CreateIndexExecutor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.pgcatalog.deparse.TableDeparser;
import io.halcyon.sql.type.AsciiMarks;
import io.halcyon.sql.type.Collation;
import java.util.ArrayList;
import java.util.List;

/// Expands the `LIKE` clauses of one `CREATE TABLE`.
final class LikeClauseExpander {
  private final CatalogEditor editor;
  private final List<TableDeparser> sources = new ArrayList<>();

  LikeClauseExpander(CatalogEditor editor) {
    this.editor = editor;
  }

  /// Returns the table elements with each `LIKE` replaced by the elements that it copies.
  List<TableElement> expand(List<TableElement> written) {
    List<TableElement> elements = new ArrayList<>();
    for (TableElement element : written) {
      if (element instanceof TableStatement.Like like) {
        TableDeparser source = source(like);
        sources.add(source);
        String text = "CREATE TABLE t (" + String.join(", ", source.elements()) + ")";
        elements.addAll(((TableStatement.CreateTable) parse(text)).elements());
      } else {
        elements.add(element);
      }
    }
    return elements;
  }

  /// The copy is a new object, in which `C` means what it means now.
  private Statement parse(String deparsed) {
    boolean ascii = Collation.isAsciiOnly(editor.view().collation(List.of("pg_catalog", "C")));
    return Parser.stored(ascii ? AsciiMarks.added(deparsed) : deparsed);
  }

  private TableDeparser source(TableStatement.Like like) {
    if (editor.view().find(like.table().parts()) instanceof ViewDescriptor) {
      throw SqlError.unsupported("LIKE a view", like.at());
    }
    TableDescriptor table = ObjectLookup.tableOrMaterializedView(editor.view(), like.table());
    PrivilegeChecker.of(editor.snapshot(), editor.session())
        .requireOn(Privilege.SELECT, table.id());
    return new TableDeparser(table, editor.snapshot(), kind -> includes(like, kind));
  }

  /// The last option that mentions a kind wins.
  private static boolean includes(TableStatement.Like like, String kind) {
    for (String option : like.options().reversed()) {
      if (option.endsWith(" " + kind) || option.endsWith(" ALL")) {
        return option.startsWith("INCLUDING");
      }
    }
    return false;
  }

  /// Returns whether a primary key is copied from a table that has `DISTRIBUTE BY`.
  boolean copiesDistribution() {
    return sources.stream().anyMatch(TableDeparser::isDistributed);
  }

  /// Returns the `DISTRIBUTE BY` columns, or else the shard key of a copied primary key.
  List<String> distribution(List<String> written) {
    return written.isEmpty()
        ? sources.stream().flatMap(source -> source.distribution().stream()).toList()
        : written;
  }

  /// Copies indexes and comments, which are not table elements, to the new table.
  void copyIndexesAndComments(SchemaDescriptor place, String table) {
    String name = QuotedName.joined(List.of(place.name(), table));
    for (TableDeparser source : sources) {
      for (String statement : source.followUpStatements(name)) {
        editor.transaction().catalogChanged();
        Statement parsed = parse(statement);
        if (parsed instanceof TableStatement.CreateIndex index) {
          var _ = new CreateIndexExecutor(editor).add(index);
        } else {
          editor.runSubcommand(parsed);
        }
      }
    }
  }
}
