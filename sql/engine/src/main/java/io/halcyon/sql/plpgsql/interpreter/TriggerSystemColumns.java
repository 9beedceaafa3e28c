package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.TransactionAccess;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenList;
import io.halcyon.sql.type.Types;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;

/// The system columns of `OLD` and `NEW` that a trigger function names. Only those are declared,
/// because `xmin` may have to allocate the transaction's id.
///
/// Triggers compare `xmin` with `txid_current()` to recognize the rows of their own transaction. A
/// row's version is not a transaction id, so such a row shows the id's low 32 bits instead.
///
/// @param named each as `old.xmin`
record TriggerSystemColumns(Set<String> named) {
  private static final long XID_MASK = 0xFFFF_FFFFL;
  private static final Set<String> SUPPORTED = Set.of("xmin", "tableoid");

  static TriggerSystemColumns in(String body) {
    TokenList tokens = Lexer.scan(body);
    Set<String> named = new HashSet<>();
    for (int i = 0; i + 2 < tokens.count(); i++) {
      if (tokens.text(i + 1).equals(".") && SUPPORTED.contains(tokens.text(i + 2))) {
        named.add(tokens.text(i) + "." + tokens.text(i + 2));
      }
    }
    return new TriggerSystemColumns(Set.copyOf(named));
  }

  /// Returns whether a table's rows have a system column of this name.
  static boolean exists(String column) {
    return SUPPORTED.contains(column) || column.matches("ctid|xmax|cmin|cmax");
  }

  /// Runs a question in the context of the trigger's statement.
  interface Transaction {
    long ask(ToLongFunction<TransactionAccess> question);
  }

  void declare(Variables variables, TriggerContext trigger, Transaction transaction) {
    if (named.isEmpty() || !(trigger.table() instanceof TableDescriptor table)) {
      return;
    }
    Long version = trigger.oldVersion();
    boolean hasNew = trigger.newRow() != null;
    for (String name : named) {
      switch (name) {
        case "old.tableoid", "new.tableoid" -> {
          boolean present = name.startsWith("old") ? version != null : hasNew;
          var _ = variables.declare(name, Types.OID, present ? (Long) (long) table.id() : null);
        }
        case "old.xmin" -> {
          Long xmin =
              version == null
                  ? null
                  : transaction.ask(own -> own.isOwnRowVersion(version) ? xid(own) : version);
          var _ = variables.declare(name, Types.XID, xmin);
        }
        case "new.xmin" -> {
          Long xmin = hasNew ? transaction.ask(TriggerSystemColumns::xid) : null;
          var _ = variables.declare(name, Types.XID, xmin);
        }
        default -> {
          // A column of a table in one of the body's queries.
        }
      }
    }
  }

  private static long xid(TransactionAccess transaction) {
    return Objects.requireNonNull(transaction.id(true)) & XID_MASK;
  }
}
