package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Cube;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The text format of `cube` (PostgreSQL's manual, F.11.1). An instance parses one text.
public final class CubeText {
  private static final String INVALID = "invalid input syntax for cube";

  /// Matches a number, any other character, or the end.
  private static final Pattern TOKEN =
      Pattern.compile(
          "\\s*+(?<token>(?<number>[+-]?(?:(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[+-]?\\d++)?"
              + "|inf(?:inity)?)|nan)|.|)",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  private final Matcher tokens;
  private String token = "";
  private boolean number;

  private CubeText(String text) {
    tokens = TOKEN.matcher(text);
  }

  /// @throws SqlError 22P02 if the text is malformed, 22003 if a coordinate is out of range
  public static Cube read(String text) {
    CubeText in = new CubeText(text);
    in.advance();
    Cube cube = in.cube();
    in.expect("");
    return cube;
  }

  private Cube cube() {
    if (number) {
      return Cube.point(values(list()));
    }
    boolean bracketed = accept("[");
    List<String> first = corner();
    if (!bracketed && !token.equals(",")) {
      return Cube.point(values(first));
    }
    expect(",");
    List<String> second = corner();
    if (bracketed) {
      expect("]");
    }
    if (first.size() != second.size()) {
      throw invalid(
          "Different point dimensions in (%s) and (%s)."
              .formatted(String.join(",", first), String.join(",", second)));
    }
    return Cube.between(values(first), values(second));
  }

  private List<String> corner() {
    expect("(");
    List<String> coordinates = number ? list() : List.of();
    expect(")");
    return coordinates;
  }

  private List<String> list() {
    List<String> coordinates = new ArrayList<>();
    do {
      if (!number) {
        throw unexpected();
      }
      if (coordinates.size() == Cube.DIMENSIONS_MAX) {
        throw Cube.tooManyDimensions(SqlState.INVALID_TEXT_REPRESENTATION, INVALID);
      }
      coordinates.add(token);
      advance();
    } while (accept(","));
    return coordinates;
  }

  private static double[] values(List<String> coordinates) {
    return coordinates.stream().mapToDouble(FloatText::readDouble).toArray();
  }

  private void advance() {
    boolean found = tokens.find();
    token = found ? tokens.group("token") : "";
    number = found && tokens.group("number") != null;
  }

  private boolean accept(String wanted) {
    boolean found = token.equals(wanted);
    if (found) {
      advance();
    }
    return found;
  }

  private void expect(String wanted) {
    if (!accept(wanted)) {
      throw unexpected();
    }
  }

  private SqlError unexpected() {
    return invalid(
        "syntax error at " + (token.isEmpty() ? "end of input" : "or near \"" + token + "\""));
  }

  private static SqlError invalid(String detail) {
    return new SqlError(SqlState.INVALID_TEXT_REPRESENTATION, INVALID).withDetail(detail);
  }

  public static String write(Cube cube, int extraDigits) {
    String first = write(cube.dimensions(), cube::first, extraDigits);
    return cube.isPoint()
        ? first
        : first + "," + write(cube.dimensions(), cube::second, extraDigits);
  }

  private static String write(int dimensions, IntToDoubleFunction corner, int extraDigits) {
    return IntStream.range(0, dimensions)
        .mapToObj(axis -> FloatText.writeDouble(corner.applyAsDouble(axis), extraDigits))
        .collect(Collectors.joining(", ", "(", ")"));
  }
}
