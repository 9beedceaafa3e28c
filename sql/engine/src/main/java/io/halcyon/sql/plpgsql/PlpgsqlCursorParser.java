package io.halcyon.sql.plpgsql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.SessionStatement.Direction;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the cursor declarations and cursor statements of PL/pgSQL.
record PlpgsqlCursorParser(PlpgsqlTokens tokens) {
  boolean isAtDeclaration() {
    return tokens.is("cursor", "scroll") || (tokens.is("no") && tokens.isAhead(1, "scroll"));
  }

  /// Parses a cursor declaration after its name.
  Step.BoundCursor declaration(String name) {
    boolean scrolls = scrolls();
    tokens.expect("cursor");
    List<Step.Declaration> parameters = new ArrayList<>();
    if (tokens.accept("(")) {
      do {
        parameters.add(new PlpgsqlStatementParser(tokens).variable(tokens.name(), ",", ")"));
      } while (tokens.accept(","));
      tokens.expect(")");
    }
    if (!tokens.accept("for", "is")) {
      throw tokens.unexpected();
    }
    return new Step.BoundCursor(name, scrolls, List.copyOf(parameters), tokens.upTo(";"));
  }

  private boolean scrolls() {
    if (tokens.accept("no")) {
      tokens.expect("scroll");
      return false;
    }
    return tokens.accept("scroll");
  }

  /// Parses `OPEN`, `FETCH`, `MOVE` or `CLOSE`, up to the semicolon.
  Step step() {
    return switch (tokens.name()) {
      case "open" -> tokens.isAhead(1, "(", ";") ? bound() : open();
      case "close" -> new Step.Close(tokens.variable());
      case String word -> fetch(word.equals("move"));
    };
  }

  private Step.Open open() {
    String cursor = tokens.variable();
    boolean scrolls = scrolls();
    tokens.expect("for");
    return new Step.Open(cursor, scrolls, new PlpgsqlStatementParser(tokens).source(";"));
  }

  /// Parses the name of a bound cursor, and its arguments.
  Step.OpenBound bound() {
    String cursor = tokens.variable();
    List<Step.Argument> arguments = new ArrayList<>();
    if (tokens.accept("(")) {
      do {
        String name = tokens.isAhead(1, ":=") ? tokens.name() : null;
        var _ = tokens.accept(":=");
        arguments.add(new Step.Argument(name, tokens.upTo(",", ")")));
      } while (tokens.accept(","));
      tokens.expect(")");
    }
    return new Step.OpenBound(cursor, List.copyOf(arguments));
  }

  /// The direction clause of a `FETCH` or `MOVE`.
  ///
  /// @param several whether it may cover more than one row
  private record FetchClause(Direction direction, @Nullable String count, boolean several) {}

  private Step.Fetch fetch(boolean move) {
    FetchClause clause =
        tokens.isAhead(1, "into", ";")
            ? new FetchClause(Direction.FORWARD, null, false)
            : fetchClause();
    var _ = tokens.accept("from", "in");
    String cursor = tokens.variable();
    if (move) {
      return new Step.Fetch(cursor, clause.direction(), clause.count(), List.of());
    }
    if (clause.several()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "FETCH statement cannot return multiple rows");
    }
    tokens.expect("into");
    return new Step.Fetch(cursor, clause.direction(), clause.count(), tokens.paths());
  }

  private FetchClause fetchClause() {
    if (tokens.is("next", "prior", "first", "last", "absolute", "relative")) {
      return switch (tokens.name()) {
        case "next" -> new FetchClause(Direction.FORWARD, null, false);
        case "prior" -> new FetchClause(Direction.BACKWARD, null, false);
        case "first" -> new FetchClause(Direction.ABSOLUTE, null, false);
        case "last" -> new FetchClause(Direction.ABSOLUTE, "-1", false);
        case "absolute" -> new FetchClause(Direction.ABSOLUTE, tokens.upTo("from", "in"), false);
        default -> new FetchClause(Direction.RELATIVE, tokens.upTo("from", "in"), false);
      };
    }
    boolean back = tokens.is("backward");
    var _ = tokens.accept("forward", "backward");
    if (tokens.accept("all")) {
      return new FetchClause(back ? Direction.BACKWARD_ALL : Direction.FORWARD_ALL, null, true);
    }
    String count = tokens.is("from", "in") ? null : tokens.upTo("from", "in");
    return new FetchClause(back ? Direction.BACKWARD : Direction.FORWARD, count, count != null);
  }
}
