package io.halcyon.sql.type;

import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.lexer.TokenList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Adds and removes {@link Collation#ASCII_MARK} in the `COLLATE` clauses of SQL. Stateless.
public final class AsciiMarks {
  private static final String SYSTEM = "pg_catalog";

  private AsciiMarks() {}

  /// Returns printed SQL in the form that keeps its present meaning when it is read as stored SQL.
  public static String added(String sql) {
    return renamed(
        sql,
        name -> {
          String marked = name.getLast() + Collation.ASCII_MARK;
          boolean predefined = name.size() == 1 || name.getFirst().equals(SYSTEM);
          return predefined && PredefinedCollations.findMarked(marked) != null
              ? List.of(SYSTEM, marked)
              : name;
        });
  }

  /// Returns stored SQL with the collation names that users know.
  public static String removed(String sql) {
    if (!sql.contains(Collation.ASCII_MARK)) {
      return sql;
    }
    return renamed(
        sql,
        name -> {
          String last = name.getLast();
          return name.getFirst().equals(SYSTEM) && PredefinedCollations.findMarked(last) != null
              ? List.of(last.substring(0, last.length() - Collation.ASCII_MARK.length()))
              : name;
        });
  }

  private static String renamed(String sql, UnaryOperator<List<String>> rename) {
    TokenList tokens = Lexer.scan(sql);
    StringBuilder out = new StringBuilder();
    int copied = 0;
    for (int i = 0; i + 2 < tokens.count(); i++) {
      if (tokens.keyword(i) == null || !tokens.text(i).equals("collate")) {
        continue;
      }
      int last = i + 1;
      List<String> name = new ArrayList<>(List.of(tokens.text(last)));
      while (sql.startsWith(".", tokens.end(last))) {
        last += 2;
        name.add(tokens.text(last));
      }
      List<String> changed = rename.apply(name);
      if (!changed.equals(name)) {
        out.append(sql, copied, tokens.start(i + 1)).append(QuotedName.joined(changed));
        copied = tokens.end(last);
      }
    }
    return out.append(sql, copied, sql.length()).toString();
  }
}
