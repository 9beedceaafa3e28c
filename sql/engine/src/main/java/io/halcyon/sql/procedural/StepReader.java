package io.halcyon.sql.procedural;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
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
record StepReader(Words words) {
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
    String name = words.name();
    if (words.accept("alias")) {
      words.expect("for");
      return new Step.Alias(name, words.path());
    }
    CursorReader cursors = new CursorReader(words);
    return cursors.isAtDeclaration() ? cursors.declaration(name) : variable(name, ";");
  }

  /// Parses a variable declaration after its name, up to one of the tokens `ends`.
  Step.Declaration variable(String name, String... ends) {
    boolean constant = words.accept("constant");
    String type =
        words.upTo(
            Stream.concat(Stream.of("%", "not", ":=", "=", "default"), Stream.of(ends))
                .toArray(String[]::new));
    boolean row = type.equalsIgnoreCase("record");
    String shape = row ? null : "SELECT NULL::" + type;
    boolean collated = COLLATE.matcher(type).find();
    if (words.accept("%")) {
      collated = true;
      row = words.accept("rowtype");
      if (!row) {
        words.expect("type");
      }
      shape = row ? "TABLE " + type : columnOrVariable(QuotedName.parts(type));
    }
    boolean notNull = words.accept("not");
    if (notNull) {
      words.expect("null");
    }
    String initial = words.accept(":=", "=", "default") ? words.upTo(ends) : null;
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
    if (words.isAhead(1, ":=", "=", ".", "[")) {
      return assignment();
    }
    if (words.is("open", "fetch", "move", "close")) {
      return new CursorReader(words).step();
    }
    if (words.is("call")) {
      return new Step.Call(words.upTo(";"));
    }
    if (words.is("commit", "rollback")) {
      return end(words.name().equals("commit"));
    }
    if (words.accept("raise")) {
      return words.is(";") ? new Step.RaiseAgain() : raise();
    }
    if (words.accept("execute")) {
      return execute();
    }
    if (words.accept("perform")) {
      return new Step.Perform("SELECT " + words.upTo(";"));
    }
    if (words.accept("assert")) {
      return new Step.Assert(words.upTo(",", ";"), words.accept(",") ? words.upTo(";") : null);
    }
    return words.accept("get") ? diagnostics() : sql();
  }

  private Step end(boolean commit) {
    if (!words.accept("and")) {
      return new Step.End(commit, false);
    }
    boolean chain = !words.accept("no");
    words.expect("chain");
    return new Step.End(commit, chain);
  }

  private Step assignment() {
    List<String> target = words.path();
    List<Step.Subscript> subscripts = new ArrayList<>();
    while (words.accept("[")) {
      String first = words.is(":") ? null : words.upTo("]", ":");
      boolean slice = words.accept(":");
      String last = !slice ? first : words.is("]") ? null : words.upTo("]");
      subscripts.add(new Step.Subscript(slice, slice ? first : "1", last));
      if (words.isAhead(1, ".")) {
        throw SqlError.unsupported("assigning to a field of an element");
      }
      words.expect("]");
    }
    words.expectAssignment();
    return new Step.Assign(target, List.copyOf(subscripts), words.upTo(";"));
  }

  /// Parses a query, or `EXECUTE` with an expression, up to the token `end`.
  Step.Source source(String end) {
    if (!words.accept("execute")) {
      return new Step.Source(words.upTo(end), false, List.of());
    }
    String text = words.upTo("using", end);
    return new Step.Source(text, true, words.accept("using") ? words.listUpTo(end) : List.of());
  }

  /// Parses a SQL statement. `INTO` may appear nearly anywhere, and is removed from the text.
  private Step sql() {
    StringBuilder text = new StringBuilder(words.upTo("into", ";"));
    while (words.follows("insert", "merge") && words.is("into")) {
      words.expect("into");
      text.append(" INTO ").append(words.upTo("into", ";"));
    }
    boolean into = words.accept("into");
    boolean strict = into && words.accept("strict");
    List<List<String>> targets = into ? words.paths() : List.of();
    if (!words.is(";")) {
      text.append(' ').append(words.upTo(";"));
    }
    return new Step.Sql(new Step.Source(text.toString(), false, List.of()), targets, strict);
  }

  private Step execute() {
    String text = words.upTo("into", "using", ";");
    List<String> using = words.accept("using") ? words.listUpTo("into", ";") : List.of();
    boolean into = words.accept("into");
    boolean strict = into && words.accept("strict");
    List<List<String>> targets = into ? words.paths() : List.of();
    if (using.isEmpty() && words.accept("using")) {
      using = words.listUpTo(";");
    }
    return new Step.Sql(new Step.Source(text, true, using), targets, strict);
  }

  private Step raise() {
    String level =
        words.is("debug", "log", "info", "notice", "warning", "exception")
            ? words.name().toUpperCase(Locale.ROOT)
            : "EXCEPTION";
    String condition = null;
    List<String> format = List.of();
    List<String> arguments = List.of();
    if (words.isString()) {
      format = format(words.string());
      arguments = words.accept(",") ? words.listUpTo("using", ";") : List.of();
      if (arguments.size() != format.size() - 1) {
        String how = arguments.size() < format.size() ? "few" : "many";
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "too %s parameters specified for RAISE".formatted(how));
      }
    } else if (!words.is("using")) {
      condition = words.accept("sqlstate") ? words.string() : words.name();
      var _ = Conditions.sqlState(condition);
    }
    return new Step.Raise(level, condition, format, arguments, raiseOptions());
  }

  private Map<String, String> raiseOptions() {
    Map<String, String> options = new HashMap<>();
    for (boolean more = words.accept("using"); more; more = words.accept(",")) {
      String name = words.name();
      if (!RAISE_OPTIONS.contains(name)) {
        throw SqlError.unsupported("RAISE option " + name.toUpperCase(Locale.ROOT));
      }
      words.expectAssignment();
      options.put(name, words.upTo(",", ";"));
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
    var _ = words.accept("current", "stacked");
    words.expect("diagnostics");
    Map<List<String>, Step.Diagnostics.Item> items = new HashMap<>();
    do {
      List<String> target = words.path();
      words.expectAssignment();
      String name = words.name().toUpperCase(Locale.ROOT);
      items.put(
          target,
          Stream.of(Step.Diagnostics.Item.values())
              .filter(item -> item.name().equals(name))
              .findFirst()
              .orElseThrow(() -> SqlError.unsupported("GET DIAGNOSTICS of " + name)));
    } while (words.accept(","));
    return new Step.Diagnostics(Map.copyOf(items));
  }
}
