package io.halcyon.sql.engine;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.plan.explain.OperatorProfile;
import io.halcyon.sql.plan.explain.PlanNode;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes plans as text and as JSON, in the layout of PostgreSQL's `EXPLAIN`. Stateless.
final class Explainer {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String OUTPUT = "Output";
  private static final double NANOS = 1e6;

  private Explainer() {}

  /// The options of `EXPLAIN`.
  ///
  /// @param verbose whether to show the plan's output columns
  /// @param traffic whether to show the shard requests, which replace PostgreSQL's buffer counts
  record Options(
      boolean analyze,
      boolean verbose,
      boolean costs,
      boolean timing,
      boolean summary,
      boolean traffic,
      boolean json) {
    /// @throws SqlError if an option is unknown, invalid or unsupported
    static Options of(MaintenanceStatement.Explain explain) {
      boolean analyze = false;
      boolean verbose = false;
      boolean buffers = false;
      boolean costs = true;
      @Nullable Boolean timing = null;
      @Nullable Boolean summary = null;
      boolean json = false;
      for (Option option : explain.options()) {
        switch (option.name()) {
          case "analyze" -> analyze = flag(option);
          case "costs" -> costs = flag(option);
          case "timing" -> timing = flag(option);
          case "summary" -> summary = flag(option);
          case "verbose" -> verbose = flag(option);
          case "buffers" -> buffers = flag(option);
          case "settings", "wal" -> {
            if (flag(option)) {
              throw SqlError.unsupported(
                  "EXPLAIN option " + option.name().toUpperCase(Locale.ROOT), option.at());
            }
          }
          case "format" -> json = json(option);
          default ->
              throw new SqlError(
                  SqlState.SYNTAX_ERROR,
                  "unrecognized EXPLAIN option \"%s\"".formatted(option.name()),
                  option.at());
        }
      }
      if (timing != null && timing && !analyze) {
        throw new SqlError(
            SqlState.INVALID_PARAMETER_VALUE, "EXPLAIN option TIMING requires ANALYZE");
      }
      boolean summed = summary == null ? analyze : summary;
      return new Options(
          analyze,
          verbose,
          costs,
          timing == null ? analyze : timing,
          summed,
          analyze && (summed || buffers),
          json);
    }

    private static boolean flag(Option option) {
      return switch (word(option)) {
        case "", "on", "true", "1" -> true;
        case "off", "false", "0" -> false;
        default ->
            throw new SqlError(
                SqlState.SYNTAX_ERROR,
                "%s requires a Boolean value".formatted(option.name()),
                option.at());
      };
    }

    private static boolean json(Option option) {
      return switch (word(option)) {
        case "text" -> false;
        case "json" -> true;
        case "xml", "yaml" ->
            throw SqlError.unsupported(
                "EXPLAIN in format " + word(option).toUpperCase(Locale.ROOT), option.at());
        default ->
            throw new SqlError(
                SqlState.INVALID_PARAMETER_VALUE,
                "unrecognized value for EXPLAIN option \"format\": \"%s\"".formatted(word(option)),
                option.at());
      };
    }

    private static String word(Option option) {
      return switch (option.value()) {
        case null -> "";
        case Option.Word(String word) -> word.toLowerCase(Locale.ROOT);
        case Option.Reserved(String word) -> word.toLowerCase(Locale.ROOT);
        case Option.Text(String text) -> text.toLowerCase(Locale.ROOT);
        case Option.Numeral(String text) -> text;
        case Option.TypeValue(var type) -> type.name().last();
        case Option.ObjectName(var name) -> name.last();
        default -> "?";
      };
    }

    List<OutputColumn> columns() {
      return List.of(new OutputColumn("QUERY PLAN", json ? Types.JSON : Types.TEXT, -1));
    }
  }

  /// The measured times.
  ///
  /// @param planningNanos the time until the plan was complete
  /// @param executionNanos the remaining time
  record Measured(long planningNanos, long executionNanos) {}

  /// Returns a plan as rows.
  ///
  /// @param output the columns that the statement returns
  static Batch rows(
      PlanNode plan,
      List<OutputColumn> output,
      Options options,
      Measured measured,
      Traffic traffic) {
    PlanNode root =
        options.verbose() ? plan.with(OUTPUT, Lists.map(output, OutputColumn::name)) : plan;
    List<@Nullable Object[]> rows = new ArrayList<>();
    if (options.json()) {
      rows.add(new @Nullable Object[] {json(root, options, measured, traffic)});
    } else {
      List<String> lines = new ArrayList<>();
      text(root, options, 0, lines);
      if (options.summary()) {
        lines.add(time("Planning Time: %.3f ms", measured.planningNanos()));
        if (options.analyze()) {
          lines.add(time("Execution Time: %.3f ms", measured.executionNanos()));
        }
      }
      if (options.traffic()) {
        lines.add("Distribution: " + distribution(traffic));
        lines.add(
            "Shard Requests: %d  Retries: %d  Bytes: %d"
                .formatted(traffic.requests(), traffic.retries(), traffic.bytes()));
      }
      lines.forEach(line -> rows.add(new @Nullable Object[] {line}));
    }
    return Batches.of(rows, options.columns());
  }

  private static String distribution(Traffic traffic) {
    String shards =
        switch (traffic.shards()) {
          case 0 -> "none";
          case 1 -> "single-shard";
          default -> "fan-out " + traffic.shards();
        };
    return traffic.shardsWritten() > 1 ? shards + ", 2PC over " + traffic.shardsWritten() : shards;
  }

  private static String time(String format, long nanos) {
    return String.format(Locale.ROOT, format, nanos / NANOS);
  }

  private static long perLoop(long all, OperatorProfile node) {
    return Math.round((double) all / Math.max(1, node.loops()));
  }

  private static void text(PlanNode node, Options options, int depth, List<String> lines) {
    PhysicalPlan plan = node.plan();
    String indent = depth == 0 ? "" : "      ".repeat(depth - 1) + "  ";
    StringBuilder line = new StringBuilder(indent);
    line.append(depth == 0 || plan == null ? "" : "->  ").append(node.name());
    if (plan != null) {
      if (options.costs()) {
        line.append(
            String.format(
                Locale.ROOT,
                "  (cost=%.2f..%.2f rows=%d width=%d)",
                plan.cost().startup(),
                plan.cost().total(),
                Math.round(plan.rows()),
                plan.width()));
      }
      if (options.analyze()) {
        line.append(actual(node.actual(), options));
      }
    }
    lines.add(line.toString());
    String inner = "      ".repeat(depth) + "  ";
    for (Map.Entry<String, List<String>> detail : node.details().entrySet()) {
      lines.add(inner + detail.getKey() + ": " + String.join(", ", detail.getValue()));
    }
    node.inputs().forEach(input -> text(input, options, depth + 1, lines));
  }

  private static String actual(OperatorProfile node, Options options) {
    if (node.loops() == 0) {
      return " (never executed)";
    }
    String time =
        options.timing()
            ? String.format(
                Locale.ROOT,
                "time=%.3f..%.3f ",
                node.firstNanos() / NANOS,
                node.nanos() / NANOS / node.loops())
            : "";
    return " (actual %srows=%d loops=%d)".formatted(time, perLoop(node.rows(), node), node.loops());
  }

  private static String json(PlanNode root, Options options, Measured measured, Traffic traffic) {
    ObjectNode whole = JSON.createObjectNode();
    whole.set("Plan", json(root, options));
    if (options.summary()) {
      whole.put("Planning Time", measured.planningNanos() / NANOS);
      if (options.analyze()) {
        whole.put("Execution Time", measured.executionNanos() / NANOS);
      }
    }
    if (options.traffic()) {
      whole.put("Distribution", distribution(traffic));
      whole.put("Shards", traffic.shards());
      whole.put("Shard Requests", traffic.requests());
      whole.put("Retries", traffic.retries());
      whole.put("Bytes", traffic.bytes());
    }
    ArrayNode all = JSON.createArrayNode().add(whole);
    try {
      return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(all);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a plan that is no JSON", e);
    }
  }

  private static ObjectNode json(PlanNode node, Options options) {
    ObjectNode written = JSON.createObjectNode();
    written.put("Node Type", node.name());
    PhysicalPlan plan = node.plan();
    if (options.costs() && plan != null) {
      written.put("Startup Cost", Math.rint(plan.cost().startup() * 100) / 100);
      written.put("Total Cost", Math.rint(plan.cost().total() * 100) / 100);
      written.put("Plan Rows", Math.round(plan.rows()));
      written.put("Plan Width", plan.width());
    }
    if (options.analyze()) {
      OperatorProfile actual = node.actual();
      if (options.timing()) {
        written.put("Actual Startup Time", actual.firstNanos() / NANOS);
        written.put("Actual Total Time", actual.nanos() / NANOS / Math.max(1, actual.loops()));
      }
      written.put("Actual Rows", perLoop(actual.rows(), actual));
      written.put("Actual Loops", actual.loops());
    }
    node.details()
        .forEach((label, texts) -> {
          if (label.equals(OUTPUT)) {
            texts.forEach(written.putArray(label)::add);
          } else {
            written.put(label, String.join(", ", texts));
          }
        });
    if (!node.inputs().isEmpty()) {
      ArrayNode inputs = written.putArray("Plans");
      node.inputs().forEach(input -> inputs.add(json(input, options)));
    }
    return written;
  }
}
