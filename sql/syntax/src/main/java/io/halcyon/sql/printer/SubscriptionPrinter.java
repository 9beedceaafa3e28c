package io.halcyon.sql.printer;

import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.SubscriptionStatement;
import java.util.List;

/// Prints the statements on subscriptions.
record SubscriptionPrinter(SqlText out, OptionPrinter options) {
  void print(SubscriptionStatement statement) {
    out.raw(statement instanceof SubscriptionStatement.Create ? "CREATE" : "ALTER");
    out.raw(" SUBSCRIPTION ").name(statement.name());
    switch (statement) {
      case SubscriptionStatement.Create create -> {
        out.raw(" CONNECTION ").string(create.connection());
        publications(create.publications(), create.options());
      }
      case SubscriptionStatement.SetConnection set ->
          out.raw(" CONNECTION ").string(set.connection());
      case SubscriptionStatement.SetEnabled set -> out.raw(set.enabled() ? " ENABLE" : " DISABLE");
      case SubscriptionStatement.SetOptions set -> options.assigned(" SET (", set.options());
      case SubscriptionStatement.Skip skip -> options.assigned(" SKIP (", skip.options());
      case SubscriptionStatement.Refresh refresh -> {
        out.raw(" REFRESH PUBLICATION");
        options.assigned(" WITH (", refresh.options());
      }
      case SubscriptionStatement.ChangePublications change -> {
        out.raw(" " + change.action());
        publications(change.publications(), change.options());
      }
    }
  }

  private void publications(List<String> names, List<Option> with) {
    out.raw(" PUBLICATION ").list(names, name -> out.name(name));
    options.assigned(" WITH (", with);
  }
}
