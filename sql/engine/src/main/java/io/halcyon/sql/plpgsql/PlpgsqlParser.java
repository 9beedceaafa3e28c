package io.halcyon.sql.plpgsql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the PL/pgSQL body of a `DO` or a function. It parses blocks, conditionals and loops
/// itself, and leaves all other statements to a {@link PlpgsqlStatementParser}. An instance parses
/// one text.
public final class PlpgsqlParser {
  private static final int NESTING_MAX = 100;
  private static final Pattern DIRECTIVE =
      Pattern.compile(
          "variable_conflict (error|use_column|use_variable)|print_strict_params (on|off)");

  private final Returns returns;
  private final PlpgsqlTokens tokens;
  private final PlpgsqlStatementParser simple;
  private final Deque<EnclosingScope> enclosing = new ArrayDeque<>();
  // The names of the bound cursors declared so far, in any block.
  private final Set<String> cursors = new HashSet<>();
  private int depth;

  /// An enclosing block or loop that is being parsed.
  private record EnclosingScope(@Nullable String label, boolean loop) {}

  /// What may follow `RETURN` in the body.
  public enum Returns {
    /// Nothing: there is no result, or it is in output parameters.
    NOTHING,
    VALUE,
    /// Nothing, or `NEXT` or `QUERY`.
    SET
  }

  private PlpgsqlParser(String text, Returns returns) {
    this.returns = returns;
    this.tokens = new PlpgsqlTokens(text);
    this.simple = new PlpgsqlStatementParser(tokens);
  }

  /// Parses a block.
  ///
  /// @throws SqlError 42601 for a syntax error, or 0A000 for an unsupported feature
  public static Step.Block parse(String text, Returns returns) {
    PlpgsqlParser parser = new PlpgsqlParser(text, returns);
    Map<String, String> directives = parser.directives();
    Step.Block block = parser.block(parser.label(), directives);
    var _ = parser.tokens.accept(";");
    if (!parser.tokens.atEnd()) {
      throw parser.tokens.unexpected();
    }
    return block;
  }

  private Map<String, String> directives() {
    Map<String, String> directives = new HashMap<>();
    while (tokens.accept("#")) {
      String name = tokens.name();
      String value = tokens.name();
      if (!DIRECTIVE.matcher(name + " " + value).matches()) {
        throw SqlError.unsupported("#" + name + " " + value);
      }
      directives.put(name, value);
    }
    return Map.copyOf(directives);
  }

  private @Nullable String label() {
    if (!tokens.accept("<<")) {
      return null;
    }
    String label = tokens.name();
    tokens.expect(">>");
    return label;
  }

  private Step.Block block(@Nullable String label, Map<String, String> directives) {
    List<Step.Declared> declarations = new ArrayList<>();
    Set<String> names = new HashSet<>();
    while (tokens.accept("declare")) {
      while (!tokens.is("declare", "begin")) {
        declarations.add(simple.declaration());
        tokens.expect(";");
        String name = declarations.getLast().name();
        if (declarations.getLast() instanceof Step.BoundCursor) {
          cursors.add(name);
        }
        if (!names.add(name)) {
          throw malformed("duplicate declaration at or near \"%s\"".formatted(name));
        }
      }
    }
    tokens.expect("begin");
    enclosing.push(new EnclosingScope(label, false));
    List<LocatedStep> steps = steps();
    List<Step.Handler> handlers = new ArrayList<>();
    if (tokens.accept("exception")) {
      while (tokens.accept("when")) {
        handlers.add(handler());
      }
    }
    end("end");
    return new Step.Block(
        label, List.copyOf(declarations), steps, List.copyOf(handlers), directives);
  }

  private void end(String... closing) {
    tokens.expect(closing);
    String label = enclosing.pop().label();
    if (label != null && !tokens.is(";") && !tokens.atEnd()) {
      String named = tokens.name();
      if (!named.equals(label)) {
        throw malformed(
            "end label \"%s\" differs from block's label \"%s\"".formatted(named, label));
      }
    }
  }

  private static SqlError malformed(String message) {
    return new SqlError(SqlState.SYNTAX_ERROR, message);
  }

  private Step.Handler handler() {
    List<@Nullable String> states = new ArrayList<>();
    do {
      states.add(
          tokens.accept("others")
              ? null
              : Conditions.sqlState(tokens.accept("sqlstate") ? tokens.string() : tokens.name()));
    } while (tokens.accept("or"));
    tokens.expect("then");
    return new Step.Handler(states, steps());
  }

  private List<LocatedStep> steps() {
    if (++depth > NESTING_MAX) {
      throw new SqlError(SqlState.STATEMENT_TOO_COMPLEX, "blocks are nested too deeply");
    }
    List<LocatedStep> steps = new ArrayList<>();
    while (!tokens.is("end", "exception", "when", "else", "elsif", "elseif")) {
      if (!tokens.accept("null")) {
        String label = label();
        steps.add(new LocatedStep(tokens.line(), step(label)));
      }
      tokens.expect(";");
    }
    depth--;
    return List.copyOf(steps);
  }

  private Step step(@Nullable String label) {
    if (tokens.is("loop", "while", "for", "foreach")) {
      return loop(label);
    }
    if (label != null || tokens.is("declare", "begin")) {
      return block(label, Map.of());
    }
    if (tokens.accept("if")) {
      return condition();
    }
    if (tokens.accept("case")) {
      return cases();
    }
    if (tokens.accept("return")) {
      return tokens.is("next", "query") ? returnNextOrQuery() : returnStatement();
    }
    return tokens.is("exit", "continue") ? jump() : simple.step();
  }

  private Step.Branch branch() {
    String condition = tokens.upTo("then");
    tokens.expect("then");
    return new Step.Branch(condition, steps());
  }

  private Step condition() {
    List<Step.Branch> branches = new ArrayList<>();
    do {
      branches.add(branch());
    } while (tokens.accept("elsif", "elseif"));
    List<LocatedStep> otherwise = tokens.accept("else") ? steps() : List.of();
    tokens.expect("end", "if");
    return new Step.Conditional("IF", null, List.copyOf(branches), otherwise);
  }

  private Step cases() {
    String operand = tokens.is("when") ? null : tokens.upTo("when");
    List<Step.Branch> branches = new ArrayList<>();
    while (tokens.accept("when")) {
      branches.add(branch());
    }
    List<LocatedStep> otherwise = tokens.accept("else") ? steps() : null;
    tokens.expect("end", "case");
    return new Step.Conditional("CASE", operand, List.copyOf(branches), otherwise);
  }

  private Step loop(@Nullable String label) {
    Step.LoopHeader header;
    if (tokens.accept("for")) {
      header = over();
    } else if (tokens.accept("foreach")) {
      List<List<String>> targets = tokens.paths();
      String dimensions = tokens.accept("slice") ? tokens.upTo("in").strip() : "0";
      if (!dimensions.matches("[0-9]{1,9}")) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "SLICE must be followed by a number of dimensions");
      }
      tokens.expect("in", "array");
      header = new Step.OverElements(targets, Integer.parseInt(dimensions), tokens.upTo("loop"));
    } else {
      header = new Step.While(tokens.accept("while") ? tokens.upTo("loop") : null);
    }
    tokens.expect("loop");
    enclosing.push(new EnclosingScope(label, true));
    List<LocatedStep> steps = steps();
    end("end", "loop");
    return new Step.Loop(label, header, steps);
  }

  private Step.LoopHeader over() {
    List<List<String>> targets = tokens.paths();
    tokens.expect("in");
    if (tokens.is("execute")) {
      return new Step.OverRows(targets, simple.source("loop"));
    }
    if (tokens.isAmong(cursors) && tokens.isAhead(1, "loop", "(")) {
      if (targets.size() > 1 || targets.getFirst().size() > 1) {
        throw malformed("cursor FOR loop must have only one target variable");
      }
      return new Step.OverCursor(
          targets.getFirst().getFirst(), new PlpgsqlCursorParser(tokens).bound());
    }
    boolean reverse = tokens.accept("reverse");
    String first = tokens.upTo("..", "loop");
    if (!reverse && tokens.is("loop")) {
      return new Step.OverRows(targets, new Step.Source(first, false, List.of()));
    }
    tokens.expect("..");
    if (targets.size() > 1 || targets.getFirst().size() > 1) {
      throw malformed("integer FOR loop must have only one target variable");
    }
    String last = tokens.upTo("by", "loop");
    String by = tokens.accept("by") ? tokens.upTo("loop") : "1";
    return new Step.Range(targets.getFirst().getFirst(), reverse, first, last, by);
  }

  private Step returnStatement() {
    if (returns != Returns.VALUE && !tokens.is(";")) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "RETURN cannot have a parameter in function returning "
              + (returns == Returns.SET ? "set" : "void"));
    }
    return new Step.Return(returns == Returns.VALUE ? tokens.upTo(";") : null);
  }

  private Step returnNextOrQuery() {
    String word = tokens.name().toUpperCase(Locale.ROOT);
    if (returns != Returns.SET) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "cannot use RETURN %s in a non-SETOF function".formatted(word));
    }
    if (word.equals("NEXT")) {
      return new Step.ReturnNext(tokens.is(";") ? null : tokens.upTo(";"));
    }
    return new Step.ReturnQuery(simple.source(";"));
  }

  private Step jump() {
    Step.Jump.Kind kind = Step.Jump.Kind.valueOf(tokens.name().toUpperCase(Locale.ROOT));
    String label = tokens.is("when", ";") ? null : tokens.name();
    requireEnclosing(kind == Step.Jump.Kind.CONTINUE, label);
    return new Step.Jump(kind, label, tokens.accept("when") ? tokens.upTo(";") : null);
  }

  private void requireEnclosing(boolean continues, @Nullable String label) {
    Optional<EnclosingScope> meant =
        enclosing.stream()
            .filter(each -> label == null ? each.loop() : label.equals(each.label()))
            .findFirst();
    if (meant.isEmpty() && label == null) {
      throw malformed(
          continues
              ? "CONTINUE cannot be used outside a loop"
              : "EXIT cannot be used outside a loop, unless it has a label");
    }
    if (meant.isEmpty()) {
      throw malformed(
          "there is no label \"%s\" attached to any block or loop enclosing this statement"
              .formatted(label));
    }
    if (continues && !meant.get().loop()) {
      throw malformed("block label \"%s\" cannot be used in CONTINUE".formatted(label));
    }
  }
}
