package io.halcyon.sql.plpgsql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses declarations, and the PL/pgSQL statements that contain no other statements.
record PlpgsqlStatementParser(PlpgsqlTokens tokens) {
  private static final Pattern COLLATE = Pattern.compile("(?i)\\bcollate\\b");

  private static final Set<String> RAISE_OPTIONS =
      Set.of(
          "message",
          "detail",
          "hint",
          "errcode",
          "schema",
          "table",
          "column",
          "datatype",
          "constraint");

  Step.Declared declaration() {
    String name = tokens.name();
    if (tokens.accept("alias")) {
      tokens.expect("for");
      return new Step.Alias(name, tokens.path());
    }
    PlpgsqlCursorParser cursors = new PlpgsqlCursorParser(tokens);
    return cursors.isAtDeclaration() ? cursors.declaration(name) : variable(name, ";");
  }

  /// Parses a variable declaration after its name, up to one of the tokens `ends`.
  Step.Declaration variable(String name, String... ends) {
    boolean constant = tokens.accept("constant");
    String type =
        tokens.upTo(
            Stream.concat(Stream.of("%", "not", ":=", "=", "default"), Stream.of(ends))
                .toArray(String[]::new));
    boolean row = type.equalsIgnoreCase("record");
    String shape = row ? null : "SELECT NULL::" + type;
    boolean collated = COLLATE.matcher(type).find();
    if (tokens.accept("%")) {
      collated = true;
      row = tokens.accept("rowtype");
      if (!row) {
        tokens.expect("type");
      }
      shape = row ? "TABLE " + type : columnOrVariable(QuotedName.parts(type));
    }
    boolean notNull = tokens.accept("not");
    if (notNull) {
      tokens.expect("null");
    }
    String initial = tokens.accept(":=", "=", "default") ? tokens.upTo(ends) : null;
    return new Step.Declaration(name, shape, type, row, collated, constant, notNull, initial);
  }

  private static String columnOrVariable(List<String> name) {
    String last = QuotedName.of(name.getLast());
    return name.size() == 1
        ? "SELECT " + last
        : "SELECT \"%%\".%s FROM %s AS \"%%\""
            .formatted(last, QuotedName.joined(name.subList(0, name.size() - 1)));
  }

  /// Parses a statement up to the semicolon.
  Step step() {
    if (tokens.isAhead(1, ":=", "=", ".", "[")) {
      return assignment();
    }
    if (tokens.is("open", "fetch", "move", "close")) {
      return new PlpgsqlCursorParser(tokens).step();
    }
    if (tokens.is("call")) {
      return new Step.Call(tokens.upTo(";"));
    }
    if (tokens.is("commit", "rollback")) {
      return end(tokens.name().equals("commit"));
    }
    if (tokens.accept("raise")) {
      return tokens.is(";") ? new Step.RaiseAgain() : raise();
    }
    if (tokens.accept("execute")) {
      return execute();
    }
    if (tokens.accept("perform")) {
      return new Step.Perform("SELECT " + tokens.upTo(";"));
    }
    if (tokens.accept("assert")) {
      return new Step.Assert(tokens.upTo(",", ";"), tokens.accept(",") ? tokens.upTo(";") : null);
    }
    return tokens.accept("get") ? diagnostics() : sql();
  }

  private Step end(boolean commit) {
    if (!tokens.accept("and")) {
      return new Step.End(commit, false);
    }
    boolean chain = !tokens.accept("no");
    tokens.expect("chain");
    return new Step.End(commit, chain);
  }

  private Step assignment() {
    List<String> target = tokens.path();
    List<Step.Subscript> subscripts = new ArrayList<>();
    while (tokens.accept("[")) {
      String first = tokens.is(":") ? null : tokens.upTo("]", ":");
      boolean slice = tokens.accept(":");
      String last = !slice ? first : tokens.is("]") ? null : tokens.upTo("]");
      subscripts.add(new Step.Subscript(slice, slice ? first : "1", last));
      tokens.expect("]");
    }
    List<String> fields = tokens.accept(".") ? tokens.path() : List.of();
    if (tokens.is("[")) {
      throw SqlError.unsupported("assigning to an element within an element");
    }
    tokens.expectAssignment();
    return new Step.Assign(target, List.copyOf(subscripts), fields, tokens.upTo(";"));
  }

  /// Parses a query, or `EXECUTE` with an expression, up to the token `end`.
  Step.Source source(String end) {
    if (!tokens.accept("execute")) {
      return new Step.Source(tokens.upTo(end), false, List.of());
    }
    String text = tokens.upTo("using", end);
    return new Step.Source(text, true, tokens.accept("using") ? tokens.listUpTo(end) : List.of());
  }

  /// Parses a SQL statement. `INTO` may appear nearly anywhere, and is removed from the text.
  private Step sql() {
    StringBuilder text = new StringBuilder(tokens.upTo("into", ";"));
    while (tokens.follows("insert", "merge") && tokens.is("into")) {
      tokens.expect("into");
      text.append(" INTO ").append(tokens.upTo("into", ";"));
    }
    boolean into = tokens.accept("into");
    boolean strict = into && tokens.accept("strict");
    List<List<String>> targets = into ? tokens.paths() : List.of();
    if (!tokens.is(";")) {
      text.append(' ').append(tokens.upTo(";"));
    }
    return new Step.Sql(new Step.Source(text.toString(), false, List.of()), targets, strict);
  }

  private Step execute() {
    String text = tokens.upTo("into", "using", ";");
    List<String> using = tokens.accept("using") ? tokens.listUpTo("into", ";") : List.of();
    boolean into = tokens.accept("into");
    boolean strict = into && tokens.accept("strict");
    List<List<String>> targets = into ? tokens.paths() : List.of();
    if (using.isEmpty() && tokens.accept("using")) {
      using = tokens.listUpTo(";");
    }
    return new Step.Sql(new Step.Source(text, true, using), targets, strict);
  }

  private Step raise() {
    String level =
        tokens.is("debug", "log", "info", "notice", "warning", "exception")
            ? tokens.name().toUpperCase(Locale.ROOT)
            : "EXCEPTION";
    String condition = null;
    List<String> format = List.of();
    List<String> arguments = List.of();
    if (tokens.isString()) {
      format = format(tokens.string());
      arguments = tokens.accept(",") ? tokens.listUpTo("using", ";") : List.of();
      if (arguments.size() != format.size() - 1) {
        String how = arguments.size() < format.size() ? "few" : "many";
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "too %s parameters specified for RAISE".formatted(how));
      }
    } else if (!tokens.is("using")) {
      condition = tokens.accept("sqlstate") ? tokens.string() : tokens.name();
      var _ = Conditions.sqlState(condition);
    }
    return new Step.Raise(level, condition, format, arguments, raiseOptions());
  }

  private Map<String, String> raiseOptions() {
    Map<String, String> options = new HashMap<>();
    for (boolean more = tokens.accept("using"); more; more = tokens.accept(",")) {
      String name = tokens.name();
      if (!RAISE_OPTIONS.contains(name)) {
        throw SqlError.unsupported("RAISE option " + name.toUpperCase(Locale.ROOT));
      }
      tokens.expectAssignment();
      options.put(name, tokens.upTo(",", ";"));
    }
    return Map.copyOf(options);
  }

  /// Splits a message at each `%`; `%%` is a literal percent sign.
  private static List<String> format(String message) {
    List<String> parts = new ArrayList<>();
    StringBuilder part = new StringBuilder();
    for (int i = 0; i < message.length(); i++) {
      if (message.startsWith("%%", i)) {
        part.append(message.charAt(i++));
      } else if (message.charAt(i) == '%') {
        parts.add(part.toString());
        part.setLength(0);
      } else {
        part.append(message.charAt(i));
      }
    }
    parts.add(part.toString());
    return List.copyOf(parts);
  }

  private Step diagnostics() {
    var _ = tokens.accept("current", "stacked");
    tokens.expect("diagnostics");
    Map<List<String>, Step.Diagnostics.Item> items = new HashMap<>();
    do {
      List<String> target = tokens.path();
      tokens.expectAssignment();
      String name = tokens.name().toUpperCase(Locale.ROOT);
      items.put(
          target,
          Stream.of(Step.Diagnostics.Item.values())
              .filter(item -> item.name().equals(name))
              .findFirst()
              .orElseThrow(() -> SqlError.unsupported("GET DIAGNOSTICS of " + name)));
    } while (tokens.accept(","));
    return new Step.Diagnostics(Map.copyOf(items));
  }
}
