package io.halcyon.bench.compare;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A script in a subset of pgbench's format: lines `\set NAME random(MIN, MAX)`, and statements
/// that end with a semicolon and use the variables as `:NAME`.
public record SqlScript(List<Variable> variables, List<Statement> statements) {
  private static final Pattern SET =
      Pattern.compile("\\\\set\\s+(\\w+)\\s+random\\(\\s*(-?\\d+)\\s*,\\s*(-?\\d+)\\s*\\)\\s*");
  private static final Pattern TOKEN =
      Pattern.compile(
          String.join(
              "|",
              "(?<comment>--[^\\n]*|/\\*.*?\\*/)",
              "(?<command>\\\\[^\\n]*)",
              "'[^']*'|\"[^\"]*\"|(?<tag>\\$(?:[A-Za-z_]\\w*)?\\$).*?\\k<tag>",
              "::|:(?<variable>[A-Za-z_]\\w*)",
              "."),
          Pattern.DOTALL);

  /// A uniformly distributed integer; both bounds are inclusive.
  public record Variable(String name, long min, long max) {
    public Variable {
      if (min > max || max == Long.MAX_VALUE) {
        throw new IllegalArgumentException("the variable " + name + " has an invalid range");
      }
    }
  }

  /// @param sql with JDBC's placeholders
  /// @param parameters the variable of each placeholder
  public record Statement(String sql, List<String> parameters) {
    public Statement {
      parameters = List.copyOf(parameters);
    }
  }

  public SqlScript {
    variables = List.copyOf(variables);
    statements = List.copyOf(statements);
    if (statements.isEmpty()) {
      throw new IllegalArgumentException("the script has no statement");
    }
    List<String> names = variables.stream().map(Variable::name).toList();
    for (Statement statement : statements) {
      for (String parameter : statement.parameters()) {
        if (!names.contains(parameter)) {
          throw new IllegalArgumentException("the variable " + parameter + " is not set");
        }
      }
    }
  }

  /// Returns one of the scripts that this module contains, such as `point` or `schema`.
  public static SqlScript builtIn(String name) {
    try (InputStream in =
        SqlScript.class.getResourceAsStream("/io/halcyon/bench/sql/" + name + ".sql")) {
      if (in == null) {
        throw new IllegalArgumentException("no built-in script " + name);
      }
      return parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @throws IllegalArgumentException if the text is outside the subset
  public static SqlScript parse(String text) {
    List<Variable> variables = new ArrayList<>();
    List<Statement> statements = new ArrayList<>();
    StringBuilder sql = new StringBuilder();
    List<String> parameters = new ArrayList<>();
    Matcher token = TOKEN.matcher(text + "\n;");
    while (token.find()) {
      if (token.group("comment") != null) {
        sql.append(' ');
      } else if (token.group("command") != null) {
        variables.add(variable(token.group()));
      } else if (token.group("variable") != null) {
        parameters.add(token.group("variable"));
        sql.append('?');
      } else if (token.group().equals(";")) {
        if (!sql.toString().isBlank()) {
          statements.add(new Statement(sql.toString().strip(), parameters));
        }
        sql.setLength(0);
        parameters.clear();
      } else {
        // The driver reads a doubled question mark as the operator.
        sql.append(token.group().equals("?") ? "??" : token.group());
      }
    }
    return new SqlScript(variables, statements);
  }

  private static Variable variable(String command) {
    Matcher set = SET.matcher(command);
    if (!set.matches()) {
      throw new IllegalArgumentException(
          "only \\set NAME random(MIN, MAX) is supported: " + command.strip());
    }
    return new Variable(set.group(1), Long.parseLong(set.group(2)), Long.parseLong(set.group(3)));
  }

  /// Returns a value for each variable.
  Map<String, Long> draw(RandomGenerator random) {
    Map<String, Long> values = new LinkedHashMap<>();
    variables.forEach(each -> values.put(each.name(), random.nextLong(each.min(), each.max() + 1)));
    return values;
  }
}
