package io.halcyon.sql.answer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One function in one position of a statement, with everything that it needs in an empty database.
/// The resources in `visibility` list the functions, the positions and the objects.
///
/// @param schema tables first
/// @param rows the statements that fill the tables
/// @param tables whose rows are part of the answer
public record VisibilityCell(
    String position,
    String function,
    List<String> schema,
    List<String> rows,
    List<Step> steps,
    List<String> tables) {
  /// Lets cells with the same schema follow each other.
  static final Comparator<VisibilityCell> BY_SCHEMA =
      Comparator.comparing(cell -> String.join(";", cell.schema()));

  private static final Pattern CALL =
      Pattern.compile("\\bf\\(((?:[^()]|\\((?:[^()]|\\([^()]*\\))*\\))*)\\)");
  private static final Pattern DDL = Pattern.compile("create|alter|refresh");
  private static final Pattern NOT_A_WORD = Pattern.compile("\\W+");

  /// A statement under test.
  public record Step(String sql, boolean returnsRows) {}

  private record Column(String name, String volatility, String call) {
    String in(String sql) {
      return CALL.matcher(sql)
          .replaceAll(found -> Matcher.quoteReplacement(call.replace("ARG", found.group(1))))
          .replace("VOLATILITY", volatility);
    }
  }

  /// A line of `objects.sql`, whose third word names the table or function.
  private record Definition(String name, String sql, List<String> words) {
    static Definition of(String sql) {
      List<String> words = List.of(NOT_A_WORD.split(sql));
      return new Definition(words.get(2), sql, words);
    }
  }

  public String name() {
    return position + "/" + function;
  }

  String name(VisibilityVariant variant) {
    return name() + "/" + variant.label();
  }

  boolean changesSchema() {
    return steps.stream().anyMatch(step -> DDL.matcher(step.sql()).lookingAt());
  }

  /// Returns the cells, position by position.
  public static List<VisibilityCell> all() {
    List<String> objects = lines(resource("objects.sql"));
    List<Column> columns =
        lines(resource("functions.txt")).stream()
            .map(line -> line.split(" +", 3))
            .map(fields -> new Column(fields[0], fields[1], fields[2]))
            .toList();
    List<List<Definition>> definitions =
        columns.stream()
            .map(column -> objects.stream().map(column::in).map(Definition::of).toList())
            .toList();
    List<VisibilityCell> cells = new ArrayList<>();
    for (String paragraph : resource("positions.sql").split("\n\n", -1)) {
      List<String> position = lines(paragraph);
      for (int i = 0; i < columns.size() && !position.isEmpty(); i++) {
        cells.add(of(position, columns.get(i), definitions.get(i)));
      }
    }
    return cells;
  }

  private static VisibilityCell of(List<String> position, Column column, List<Definition> objects) {
    List<String> lines = position.stream().skip(1).map(column::in).toList();
    List<Definition> needed = mentioned(lines, objects);
    // Positions that define nothing share a schema, since DDL costs more than they do.
    boolean defines = !lines.stream().allMatch(VisibilityCell::isStep);
    List<Definition> created =
        defines
            ? needed
            : mentioned(Stream.concat(lines.stream(), Stream.of("t s log put")).toList(), objects);
    List<String> schema = new ArrayList<>();
    List<String> rows = new ArrayList<>();
    List<Step> steps = new ArrayList<>();
    Stream<String> definitions =
        created.stream()
            .filter(each -> needed.contains(each) || each.sql().startsWith("create"))
            .map(Definition::sql);
    for (String line : Stream.concat(definitions, lines.stream()).toList()) {
      if (isStep(line)) {
        steps.add(new Step(line.substring(2), line.startsWith("?")));
      } else {
        (line.startsWith("insert ") ? rows : schema).add(line);
      }
    }
    List<String> tables =
        needed.stream()
            .filter(each -> each.sql().startsWith("create table"))
            .map(Definition::name)
            .toList();
    if (lines.contains("> set role matrix_user")) {
      schema.add("create role matrix_user");
      schema.add("grant all on " + String.join(", ", tables) + " to matrix_user");
    }
    return new VisibilityCell(position.getFirst(), column.name(), schema, rows, steps, tables);
  }

  private static boolean isStep(String line) {
    return line.startsWith("? ") || line.startsWith("> ");
  }

  private static List<Definition> mentioned(List<String> lines, List<Definition> objects) {
    Set<String> words = new HashSet<>();
    lines.forEach(line -> words.addAll(Arrays.asList(NOT_A_WORD.split(line))));
    for (Definition object : objects.reversed()) {
      if (words.contains(object.name())) {
        words.addAll(object.words());
      }
    }
    return objects.stream().filter(each -> words.contains(each.name())).toList();
  }

  private static List<String> lines(String text) {
    return text.lines().filter(line -> !line.isEmpty() && !line.startsWith("--")).toList();
  }

  private static String resource(String name) {
    return AnswerCorpus.resource("/visibility/" + name);
  }
}
