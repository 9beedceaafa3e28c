package io.halcyon.bench.summary;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/// The results of `bench kv` or `bench transfer` on several systems, side by side.
final class RatioTable {
  private record Step(String workload, int clients, String distribution, long records) {}

  private record Field(Column column, BiFunction<Step, JsonNode, Object> value) {}

  /// The runs of each step, by system.
  private final Map<Step, Map<String, List<JsonNode>>> runs = new LinkedHashMap<>();

  private RatioTable() {}

  /// @param lines as {@link io.halcyon.bench.load.LoadReport#json} writes them
  static RatioTable read(List<String> lines) throws IOException {
    ObjectMapper json = new ObjectMapper();
    RatioTable table = new RatioTable();
    for (String line : lines) {
      JsonNode run = json.readTree(line);
      var step =
          new Step(
              run.required("workload").asText(),
              run.required("clients").asInt(),
              run.required("dist").asText(),
              run.required("records").asLong());
      table
          .runs
          .computeIfAbsent(step, _ -> new LinkedHashMap<>())
          .computeIfAbsent(system(run), _ -> new ArrayList<>())
          .add(run);
    }
    return table;
  }

  /// @param base the system by whose rate the others' are divided
  void print(String base, PrintWriter out) {
    List<Field> fields = fields(base);
    Table table = new Table(out, fields.stream().map(Field::column).toList());
    runs.forEach((step, systems) -> {
      for (List<JsonNode> repeats : systems.values()) {
        JsonNode run = median(repeats);
        table.row(fields.stream().map(field -> field.value().apply(step, run)).toArray());
      }
    });
  }

  private List<Field> fields(String base) {
    boolean transfers =
        runs.keySet().stream().anyMatch(step -> step.workload().startsWith("transfer"));
    List<Field> fields = new ArrayList<>();
    fields.add(text("workload", "workload"));
    fields.add(number("clients", "%.0f", "clients"));
    fields.add(transfers ? text("accounts", "records") : text("keys", "dist"));
    fields.add(text("system", "system"));
    fields.add(number("ops/s", "%.0f", "ops_per_s"));
    fields.add(number("p50 ms", "%.2f", "p50_ms"));
    fields.add(number("p99 ms", "%.2f", "p99_ms"));
    if (transfers) {
      fields.add(number("p99.9 ms", "%.2f", "p999_ms"));
      fields.add(number("max ms", "%.1f", "max_ms"));
    }
    fields.add(number("server CPU us/op", "%.0f", "server_cpu_us_per_op"));
    fields.add(number("memory MiB", "%.0f", "server_pss_mib"));
    fields.add(number("errors", "%.0f", "errors"));
    fields.add(
        ratio(
            "ops/s to " + base,
            (step, run) -> system(run).equals(base) ? Optional.empty() : median(step, base)));
    if (transfers) {
      fields.add(number("attempts", "%.2f", "attempts_per_op"));
      fields.add(ratio("ops/s to uncontended", (step, run) -> uncontended(step, system(run))));
    }
    return fields;
  }

  private static Field text(String title, String name) {
    return new Field(Column.text(title), (_, run) -> run.required(name).asText());
  }

  private static Field number(String title, String format, String name) {
    return new Field(Column.number(title, format), (_, run) -> run.required(name).asDouble());
  }

  private static Field ratio(String title, BiFunction<Step, JsonNode, Optional<JsonNode>> other) {
    return new Field(
        Column.number(title, "%.2f"),
        (step, run) ->
            other
                .apply(step, run)
                .filter(reference -> rate(reference) > 0)
                .<Object>map(reference -> rate(run) / rate(reference))
                .orElse(""));
  }

  /// Returns the same system's non-locking run with the most accounts, if it has more accounts than
  /// `contended`.
  private Optional<JsonNode> uncontended(Step contended, String system) {
    String workload = contended.workload().replace("-locking", "");
    return runs.keySet().stream()
        .filter(step ->
            step.workload().equals(workload)
                && step.clients() == contended.clients()
                && step.records() > contended.records())
        .sorted(Comparator.comparingLong(Step::records).reversed())
        .flatMap(step -> median(step, system).stream())
        .findFirst();
  }

  private Optional<JsonNode> median(Step step, String system) {
    return Optional.ofNullable(runs.getOrDefault(step, Map.of()).get(system))
        .map(RatioTable::median);
  }

  /// Returns the run with the median rate; of two in the middle, the slower.
  private static JsonNode median(List<JsonNode> repeats) {
    return repeats.stream()
        .sorted(Comparator.comparingDouble(RatioTable::rate))
        .toList()
        .get((repeats.size() - 1) / 2);
  }

  private static String system(JsonNode run) {
    return run.required("system").asText();
  }

  private static double rate(JsonNode run) {
    return run.required("ops_per_s").asDouble();
  }
}
