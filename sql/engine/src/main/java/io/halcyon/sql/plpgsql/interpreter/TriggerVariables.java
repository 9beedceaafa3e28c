package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The `TG_` variables that a trigger function may name. Only those are declared for each row.
record TriggerVariables(List<Definition> named) {
  private static final List<Definition> ALL =
      List.of(
          new Definition("tg_op", Types.TEXT, each -> each.event().name()),
          new Definition("tg_when", Types.TEXT, each -> each.trigger().timing(each.table())),
          new Definition(
              "tg_level", Types.TEXT, each -> each.trigger().eachRow() ? "ROW" : "STATEMENT"),
          new Definition("tg_name", Types.NAME, each -> each.trigger().name()),
          new Definition("tg_table_name", Types.NAME, each -> each.table().name()),
          new Definition("tg_relname", Types.NAME, each -> each.table().name()),
          new Definition("tg_table_schema", Types.NAME, TriggerContext::schema),
          new Definition("tg_relid", Types.OID, each -> (long) each.table().id()),
          new Definition("tg_nargs", Types.INT4, each -> each.trigger().arguments().size()),
          new Definition(
              "tg_argv",
              Objects.requireNonNull(Types.arrayOf(Types.TEXT)),
              TriggerVariables::arguments));

  record Definition(String name, SqlType type, Function<TriggerContext, @Nullable Object> value) {}

  static TriggerVariables in(String body) {
    String text = body.toLowerCase(Locale.ROOT);
    // An identifier with Unicode escapes can spell any name.
    return new TriggerVariables(
        text.contains("u&\"") ? ALL : Lists.filter(ALL, each -> text.contains(each.name())));
  }

  private static @Nullable SqlArray arguments(TriggerContext trigger) {
    Object[] words = trigger.trigger().arguments().toArray();
    return words.length == 0
        ? null
        : new SqlArray(Types.TEXT, new int[] {words.length}, new int[] {0}, words);
  }

  void declare(Variables variables, TriggerContext trigger) {
    for (Definition each : named) {
      var _ = variables.declare(each.name(), each.type(), each.value().apply(trigger));
    }
  }
}
