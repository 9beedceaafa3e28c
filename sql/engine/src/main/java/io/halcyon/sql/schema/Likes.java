package io.halcyon.sql.schema;

import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TableStatement.TableElement;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.system.TableText;
import java.util.ArrayList;
import java.util.List;

/// Expands the `LIKE` clauses of one `CREATE TABLE`.
final class Likes {
  private final Schema schema;
  private final List<TableText> sources = new ArrayList<>();

  Likes(Schema schema) {
    this.schema = schema;
  }

  /// Returns the table elements with each `LIKE` replaced by the elements that it copies.
  List<TableElement> spelledOut(List<TableElement> written) {
    List<TableElement> elements = new ArrayList<>();
    for (TableElement element : written) {
      if (element instanceof TableStatement.Like like) {
        TableText source = source(like);
        sources.add(source);
        String text = "CREATE TABLE t (" + String.join(", ", source.elements()) + ")";
        elements.addAll(((TableStatement.CreateTable) Parser.stored(text)).elements());
      } else {
        elements.add(element);
      }
    }
    return elements;
  }

  private TableText source(TableStatement.Like like) {
    if (schema.view().find(like.table().parts()) instanceof ViewDescriptor) {
      throw SqlError.unsupported("LIKE a view", like.at());
    }
    TableDescriptor table = schema.stored(like.table());
    Authority.of(schema.snapshot(), schema.session()).requireOn(Privilege.SELECT, table.id());
    return new TableText(table, schema.snapshot(), kind -> includes(like, kind));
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

  /// Returns the `DISTRIBUTE BY` columns, or else the shard key of a copied primary key.
  List<String> distribution(List<String> written) {
    return written.isEmpty()
        ? sources.stream().flatMap(source -> source.distribution().stream()).toList()
        : written;
  }

  /// Copies indexes and comments, which are not table elements, to the new table.
  void complete(SchemaDescriptor place, String table) {
    String name = QuotedName.joined(List.of(place.name(), table));
    for (TableText source : sources) {
      for (String statement : source.following(name)) {
        schema.transaction().catalogChanged();
        Statement parsed = Parser.stored(statement);
        var _ =
            parsed instanceof TableStatement.CreateIndex index
                ? new IndexMaker(schema).add(index)
                : new Renamer(schema).comment((ObjectStatement.Comment) parsed);
      }
    }
  }
}
