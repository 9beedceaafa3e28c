package io.halcyon.sql.parser;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.error.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Parses `CREATE PUBLICATION` and `ALTER PUBLICATION`.
final class PublicationDdlParser {
  private final Grammar grammar;
  private final Cursor cursor;
  private final Names names;

  PublicationDdlParser(Grammar grammar) {
    this.grammar = grammar;
    this.cursor = grammar.cursor;
    this.names = grammar.names;
  }

  Statement create(Position at) {
    cursor.expect("publication");
    String name = names.columnId();
    boolean allTables = cursor.accept("for", "all");
    if (allTables) {
      cursor.expect("tables");
    }
    List<ObjectStatement.Published> objects =
        !allTables && cursor.accept("for") ? objects() : List.of();
    return new ObjectStatement.CreatePublication(
        at, name, allTables, objects, cursor.accept("with") ? options() : List.of());
  }

  /// Reads what follows the publication's name.
  Statement alter(Position at, String name) {
    if (!cursor.atAny("add", "set", "drop")) {
      throw cursor.unexpected();
    }
    boolean ofOptions = cursor.at("set", "(");
    var action =
        ObjectStatement.AlterPublication.Action.valueOf(cursor.take().toUpperCase(Locale.ROOT));
    return ofOptions
        ? new ObjectStatement.AlterPublication(at, name, action, List.of(), options())
        : new ObjectStatement.AlterPublication(at, name, action, objects(), List.of());
  }

  private List<Option> options() {
    return new OptionParser(grammar).definition();
  }

  /// Reads tables and schemas. A bare name has the kind of the preceding keyword.
  private List<ObjectStatement.Published> objects() {
    List<ObjectStatement.Published> objects = new ArrayList<>();
    boolean schemas = false;
    do {
      if (cursor.accept("table")) {
        schemas = false;
      } else if (cursor.accept("tables", "in")) {
        cursor.expect("schema");
        schemas = true;
      } else if (objects.isEmpty()) {
        throw cursor.invalid("invalid publication object list", cursor.position());
      }
      objects.add(schemas ? schema() : table());
    } while (cursor.accept(","));
    return List.copyOf(objects);
  }

  private ObjectStatement.Published schema() {
    return new ObjectStatement.PublishedSchema(
        cursor.accept("current_schema") ? null : names.columnId());
  }

  private ObjectStatement.Published table() {
    TableRef.Relation table = grammar.tables.relation();
    List<String> columns = names.optionalColumnIds();
    Expression filter = null;
    if (cursor.accept("where")) {
      cursor.expect("(");
      filter = grammar.expressions.parse();
      cursor.expect(")");
    }
    return new ObjectStatement.PublishedRelation(table.name(), table.only(), columns, filter);
  }
}
