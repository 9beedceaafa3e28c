package io.halcyon.sql.parser;

import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.error.Position;
import java.util.List;

/// `CREATE TABLESPACE` and the options of `ALTER TABLESPACE`.
record TablespaceParser(Grammar grammar) {
  /// Unlike in PostgreSQL, options may replace `LOCATION`.
  Statement create(Position at) {
    Cursor cursor = grammar.cursor;
    cursor.expect("tablespace");
    String name = grammar.names.columnId();
    RoleSpec owner = cursor.accept("owner") ? grammar.names.role() : null;
    String location = "";
    if (!cursor.at("with", "(")) {
      cursor.expect("location");
      location = grammar.names.string();
    }
    List<Option> options =
        cursor.accept("with") ? new OptionParser(grammar).storageOptions() : List.of();
    return new ObjectStatement.CreateTablespace(at, name, owner, location, options);
  }

  Statement alter(Position at, String name) {
    boolean reset = grammar.cursor.accept("reset");
    if (!reset) {
      grammar.cursor.expect("set");
    }
    return new ObjectStatement.AlterTablespace(
        at, name, reset, new OptionParser(grammar).storageOptions());
  }
}
