package io.halcyon.sql.engine.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.engine.prepare.ExplainOptions;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.plan.explain.OperatorProfile;
import io.halcyon.sql.plan.explain.PlanNode;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.storage.Traffic;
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
      ExplainOptions options,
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

  private static void text(PlanNode node, ExplainOptions options, int depth, List<String> lines) {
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

  private static String actual(OperatorProfile node, ExplainOptions options) {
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

  private static String json(
      PlanNode root, ExplainOptions options, Measured measured, Traffic traffic) {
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

  private static ObjectNode json(PlanNode node, ExplainOptions options) {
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
