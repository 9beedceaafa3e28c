package io.halcyon.sql.procedural;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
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
/// itself, and leaves all other statements to a {@link StepReader}. An instance parses one text.
public final class BlockReader {
  private static final int NESTING_MAX = 100;
  private static final Pattern DIRECTIVE =
      Pattern.compile(
          "variable_conflict (error|use_column|use_variable)|print_strict_params (on|off)");

  private final Returns returns;
  private final Words words;
  private final StepReader simple;
  private final Deque<Around> around = new ArrayDeque<>();
  // The names of the bound cursors declared so far, in any block.
  private final Set<String> cursors = new HashSet<>();
  private int depth;

  /// An enclosing block or loop that is being parsed.
  private record Around(@Nullable String label, boolean loop) {}

  /// What may follow `RETURN` in the body.
  public enum Returns {
    /// Nothing: there is no result, or it is in output parameters.
    NOTHING,
    VALUE,
    /// Nothing, or `NEXT` or `QUERY`.
    SET
  }

  private BlockReader(String text, Returns returns) {
    this.returns = returns;
    this.words = new Words(text);
    this.simple = new StepReader(words);
  }

  /// Parses a block.
  ///
  /// @throws SqlError 42601 for a syntax error, or 0A000 for an unsupported feature
  public static Step.Block read(String text, Returns returns) {
    BlockReader reader = new BlockReader(text, returns);
    Map<String, String> directives = reader.directives();
    Step.Block block = reader.block(reader.label(), directives);
    var _ = reader.words.accept(";");
    if (!reader.words.atEnd()) {
      throw reader.words.unexpected();
    }
    return block;
  }

  private Map<String, String> directives() {
    Map<String, String> directives = new HashMap<>();
    while (words.accept("#")) {
      String name = words.name();
      String value = words.name();
      if (!DIRECTIVE.matcher(name + " " + value).matches()) {
        throw SqlError.unsupported("#" + name + " " + value);
      }
      directives.put(name, value);
    }
    return Map.copyOf(directives);
  }

  private @Nullable String label() {
    if (!words.accept("<<")) {
      return null;
    }
    String label = words.name();
    words.expect(">>");
    return label;
  }

  private Step.Block block(@Nullable String label, Map<String, String> directives) {
    List<Step.Declared> declarations = new ArrayList<>();
    Set<String> names = new HashSet<>();
    while (words.accept("declare")) {
      while (!words.is("declare", "begin")) {
        declarations.add(simple.declaration());
        words.expect(";");
        String name = declarations.getLast().name();
        if (declarations.getLast() instanceof Step.BoundCursor) {
          cursors.add(name);
        }
        if (!names.add(name)) {
          throw malformed("duplicate declaration at or near \"%s\"".formatted(name));
        }
      }
    }
    words.expect("begin");
    around.push(new Around(label, false));
    List<LocatedStep> steps = steps();
    List<Step.Handler> handlers = new ArrayList<>();
    if (words.accept("exception")) {
      while (words.accept("when")) {
        handlers.add(handler());
      }
    }
    end("end");
    return new Step.Block(
        label, List.copyOf(declarations), steps, List.copyOf(handlers), directives);
  }

  private void end(String... closing) {
    words.expect(closing);
    String label = around.pop().label();
    if (label != null && !words.is(";") && !words.atEnd()) {
      String named = words.name();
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
          words.accept("others")
              ? null
              : Conditions.sqlState(words.accept("sqlstate") ? words.string() : words.name()));
    } while (words.accept("or"));
    words.expect("then");
    return new Step.Handler(states, steps());
  }

  private List<LocatedStep> steps() {
    if (++depth > NESTING_MAX) {
      throw new SqlError(SqlState.STATEMENT_TOO_COMPLEX, "blocks are nested too deeply");
    }
    List<LocatedStep> steps = new ArrayList<>();
    while (!words.is("end", "exception", "when", "else", "elsif", "elseif")) {
      if (!words.accept("null")) {
        String label = label();
        steps.add(new LocatedStep(words.line(), step(label)));
      }
      words.expect(";");
    }
    depth--;
    return List.copyOf(steps);
  }

  private Step step(@Nullable String label) {
    if (words.is("loop", "while", "for", "foreach")) {
      return loop(label);
    }
    if (label != null || words.is("declare", "begin")) {
      return block(label, Map.of());
    }
    if (words.accept("if")) {
      return condition();
    }
    if (words.accept("case")) {
      return cases();
    }
    if (words.accept("return")) {
      return words.is("next", "query") ? returnMore() : returnAtLast();
    }
    return words.is("exit", "continue") ? jump() : simple.step();
  }

  private Step.Branch branch() {
    String condition = words.upTo("then");
    words.expect("then");
    return new Step.Branch(condition, steps());
  }

  private Step condition() {
    List<Step.Branch> branches = new ArrayList<>();
    do {
      branches.add(branch());
    } while (words.accept("elsif", "elseif"));
    List<LocatedStep> otherwise = words.accept("else") ? steps() : List.of();
    words.expect("end", "if");
    return new Step.Choice("IF", null, List.copyOf(branches), otherwise);
  }

  private Step cases() {
    String operand = words.is("when") ? null : words.upTo("when");
    List<Step.Branch> branches = new ArrayList<>();
    while (words.accept("when")) {
      branches.add(branch());
    }
    List<LocatedStep> otherwise = words.accept("else") ? steps() : null;
    words.expect("end", "case");
    return new Step.Choice("CASE", operand, List.copyOf(branches), otherwise);
  }

  private Step loop(@Nullable String label) {
    Step.Rounds rounds;
    if (words.accept("for")) {
      rounds = over();
    } else if (words.accept("foreach")) {
      List<List<String>> targets = words.paths();
      String dimensions = words.accept("slice") ? words.upTo("in").strip() : "0";
      if (!dimensions.matches("[0-9]{1,9}")) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "SLICE must be followed by a number of dimensions");
      }
      words.expect("in", "array");
      rounds = new Step.OverElements(targets, Integer.parseInt(dimensions), words.upTo("loop"));
    } else {
      rounds = new Step.While(words.accept("while") ? words.upTo("loop") : null);
    }
    words.expect("loop");
    around.push(new Around(label, true));
    List<LocatedStep> steps = steps();
    end("end", "loop");
    return new Step.Loop(label, rounds, steps);
  }

  private Step.Rounds over() {
    List<List<String>> targets = words.paths();
    words.expect("in");
    if (words.is("execute")) {
      return new Step.OverRows(targets, simple.source("loop"));
    }
    if (words.isAmong(cursors) && words.isAhead(1, "loop", "(")) {
      if (targets.size() > 1 || targets.getFirst().size() > 1) {
        throw malformed("cursor FOR loop must have only one target variable");
      }
      return new Step.OverCursor(targets.getFirst().getFirst(), new CursorReader(words).bound());
    }
    boolean reverse = words.accept("reverse");
    String first = words.upTo("..", "loop");
    if (!reverse && words.is("loop")) {
      return new Step.OverRows(targets, new Step.Source(first, false, List.of()));
    }
    words.expect("..");
    if (targets.size() > 1 || targets.getFirst().size() > 1) {
      throw malformed("integer FOR loop must have only one target variable");
    }
    String last = words.upTo("by", "loop");
    String by = words.accept("by") ? words.upTo("loop") : "1";
    return new Step.Range(targets.getFirst().getFirst(), reverse, first, last, by);
  }

  private Step returnAtLast() {
    if (returns != Returns.VALUE && !words.is(";")) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "RETURN cannot have a parameter in function returning "
              + (returns == Returns.SET ? "set" : "void"));
    }
    return new Step.Return(returns == Returns.VALUE ? words.upTo(";") : null);
  }

  private Step returnMore() {
    String word = words.name().toUpperCase(Locale.ROOT);
    if (returns != Returns.SET) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "cannot use RETURN %s in a non-SETOF function".formatted(word));
    }
    if (word.equals("NEXT")) {
      return new Step.ReturnNext(words.is(";") ? null : words.upTo(";"));
    }
    return new Step.ReturnQuery(simple.source(";"));
  }

  private Step jump() {
    Step.Jump.Kind kind = Step.Jump.Kind.valueOf(words.name().toUpperCase(Locale.ROOT));
    String label = words.is("when", ";") ? null : words.name();
    requireAround(kind == Step.Jump.Kind.CONTINUE, label);
    return new Step.Jump(kind, label, words.accept("when") ? words.upTo(";") : null);
  }

  private void requireAround(boolean continues, @Nullable String label) {
    Optional<Around> meant =
        around.stream()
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
