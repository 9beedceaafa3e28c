package io.halcyon.sql.procedural;

import io.halcyon.sql.ast.SessionStatement.Direction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the cursor declarations and cursor statements of PL/pgSQL.
record CursorReader(Words words) {
  boolean isAtDeclaration() {
    return words.is("cursor", "scroll") || (words.is("no") && words.isAhead(1, "scroll"));
  }

  /// Parses a cursor declaration after its name.
  Step.BoundCursor declaration(String name) {
    boolean scrolls = scrolls();
    words.expect("cursor");
    List<Step.Declaration> parameters = new ArrayList<>();
    if (words.accept("(")) {
      do {
        parameters.add(new StepReader(words).variable(words.name(), ",", ")"));
      } while (words.accept(","));
      words.expect(")");
    }
    if (!words.accept("for", "is")) {
      throw words.unexpected();
    }
    return new Step.BoundCursor(name, scrolls, List.copyOf(parameters), words.upTo(";"));
  }

  private boolean scrolls() {
    if (words.accept("no")) {
      words.expect("scroll");
      return false;
    }
    return words.accept("scroll");
  }

  /// Parses `OPEN`, `FETCH`, `MOVE` or `CLOSE`, up to the semicolon.
  Step step() {
    return switch (words.name()) {
      case "open" -> words.isAhead(1, "(", ";") ? bound() : open();
      case "close" -> new Step.Close(words.variable());
      case String word -> fetch(word.equals("move"));
    };
  }

  private Step.Open open() {
    String cursor = words.variable();
    boolean scrolls = scrolls();
    words.expect("for");
    return new Step.Open(cursor, scrolls, new StepReader(words).source(";"));
  }

  /// Parses the name of a bound cursor, and its arguments.
  Step.OpenBound bound() {
    String cursor = words.variable();
    List<Step.Argument> arguments = new ArrayList<>();
    if (words.accept("(")) {
      do {
        String name = words.isAhead(1, ":=") ? words.name() : null;
        var _ = words.accept(":=");
        arguments.add(new Step.Argument(name, words.upTo(",", ")")));
      } while (words.accept(","));
      words.expect(")");
    }
    return new Step.OpenBound(cursor, List.copyOf(arguments));
  }

  /// The direction clause of a `FETCH` or `MOVE`.
  ///
  /// @param several whether it may cover more than one row
  private record Way(Direction direction, @Nullable String count, boolean several) {}

  private Step.Fetch fetch(boolean move) {
    Way way = words.isAhead(1, "into", ";") ? new Way(Direction.FORWARD, null, false) : way();
    var _ = words.accept("from", "in");
    String cursor = words.variable();
    if (move) {
      return new Step.Fetch(cursor, way.direction(), way.count(), List.of());
    }
    if (way.several()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "FETCH statement cannot return multiple rows");
    }
    words.expect("into");
    return new Step.Fetch(cursor, way.direction(), way.count(), words.paths());
  }

  private Way way() {
    if (words.is("next", "prior", "first", "last", "absolute", "relative")) {
      return switch (words.name()) {
        case "next" -> new Way(Direction.FORWARD, null, false);
        case "prior" -> new Way(Direction.BACKWARD, null, false);
        case "first" -> new Way(Direction.ABSOLUTE, null, false);
        case "last" -> new Way(Direction.ABSOLUTE, "-1", false);
        case "absolute" -> new Way(Direction.ABSOLUTE, words.upTo("from", "in"), false);
        default -> new Way(Direction.RELATIVE, words.upTo("from", "in"), false);
      };
    }
    boolean back = words.is("backward");
    var _ = words.accept("forward", "backward");
    if (words.accept("all")) {
      return new Way(back ? Direction.BACKWARD_ALL : Direction.FORWARD_ALL, null, true);
    }
    String count = words.is("from", "in") ? null : words.upTo("from", "in");
    return new Way(back ? Direction.BACKWARD : Direction.FORWARD, count, count != null);
  }
}
