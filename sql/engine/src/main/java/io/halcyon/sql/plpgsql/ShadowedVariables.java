package io.halcyon.sql.plpgsql;

import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Finds the declarations that hide a variable of an enclosing block. Serves one body.
public final class ShadowedVariables {
  private static final List<String> OF_TRIGGERS =
      List.of(
          "new",
          "old",
          "tg_name",
          "tg_when",
          "tg_level",
          "tg_op",
          "tg_relid",
          "tg_relname",
          "tg_table_name",
          "tg_table_schema",
          "tg_nargs",
          "tg_argv");

  private final List<String> visible = new ArrayList<>(List.of("found"));
  private final List<String> found = new ArrayList<>();

  private ShadowedVariables() {}

  /// Returns the names of those declarations, in the order of the text.
  public static List<String> in(FunctionDescriptor function, Step.Block body) {
    ShadowedVariables search = new ShadowedVariables();
    function.parameters().forEach(parameter -> search.visible.add(parameter.name()));
    if (function.result() == Types.TRIGGER.oid()) {
      search.visible.addAll(OF_TRIGGERS);
    }
    search.visit(body);
    return List.copyOf(search.found);
  }

  private void visit(Step step) {
    int outer = visible.size();
    if (step instanceof Step.Block block) {
      block.declarations().forEach(this::declare);
      visit(block.steps());
      visible.addAll(List.of("sqlstate", "sqlerrm"));
      block.handlers().forEach(handler -> visit(handler.steps()));
    } else if (step instanceof Step.Conditional conditional) {
      conditional.branches().forEach(branch -> visit(branch.steps()));
      visit(Objects.requireNonNullElse(conditional.otherwise(), List.of()));
    } else if (step instanceof Step.Loop loop) {
      if (loop.header() instanceof Step.Range range) {
        visible.add(range.name());
      } else if (loop.header() instanceof Step.OverCursor cursor) {
        visible.add(cursor.name());
      }
      visit(loop.steps());
    }
    visible.subList(outer, visible.size()).clear();
  }

  private void visit(List<LocatedStep> steps) {
    steps.forEach(each -> visit(each.step()));
  }

  private void declare(Step.Declared declared) {
    check(declared);
    if (declared instanceof Step.BoundCursor cursor) {
      cursor.parameters().forEach(this::check);
    }
    visible.add(declared.name());
  }

  private void check(Step.Declared declared) {
    if (visible.contains(declared.name())) {
      found.add(declared.name());
    }
  }
}
