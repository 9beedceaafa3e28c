package io.halcyon.sql.statement;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;
import io.halcyon.sql.type.SqlType;
import java.time.ZoneId;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Keeps the binding of a statement, and with it its plans, for as long as binding the statement
/// again would give the same result. It serves statements whose columns no client relies on: those
/// of `PREPARE` and of function bodies. Owned by the session's thread.
public final class ReusableBinding {
  /// Binding converts such a literal to the current time.
  private static final Pattern RELATIVE_TIME =
      Pattern.compile("(?i)(?<![a-z])(now|today|tomorrow|yesterday)(?![a-z])");

  private final Statement statement;
  private final List<SqlType> declared;
  private final boolean readsClock;
  private final LongPredicate planAccount;
  private @Nullable Prepared prepared;
  private @Nullable BindingSettings settings;

  /// What binding depends on, besides what the engine checks.
  private record BindingSettings(
      ZoneId zone,
      SessionContext.DateOrder dateOrder,
      @Nullable String intervalStyle,
      SecurityContext security) {
    static BindingSettings of(SessionContext context) {
      return new BindingSettings(
          context.zone(),
          context.dateOrder(),
          context.services().settings().find("IntervalStyle"),
          SecurityContext.of(context));
    }
  }

  /// @param text the statement as printed
  /// @param planAccount see {@link Prepared#chargePlansTo}
  public ReusableBinding(
      Statement statement, String text, List<SqlType> declared, LongPredicate planAccount) {
    this.statement = statement;
    this.declared = declared;
    this.readsClock = hasRelativeTime(Lexer.scan(text));
    this.planAccount = planAccount;
  }

  private static boolean hasRelativeTime(TokenList tokens) {
    return IntStream.range(0, tokens.count())
        .anyMatch(i ->
            tokens.kind(i) == TokenKind.STRING && RELATIVE_TIME.matcher(tokens.text(i)).find());
  }

  /// Returns the statement, bound for a context.
  public Prepared in(StatementExecutor engine, SessionContext context) {
    Prepared known = prepared;
    BindingSettings now = BindingSettings.of(context);
    if (known != null && !readsClock && now.equals(settings) && engine.isCurrent(known, context)) {
      return known;
    }
    Prepared bound = engine.prepare(statement, declared, context);
    if (known != null) {
      bound.continueFrom(known);
    }
    bound.chargePlansTo(planAccount);
    prepared = bound;
    settings = now;
    return bound;
  }

  /// Returns the latest binding; null before the first.
  public @Nullable Prepared latest() {
    return prepared;
  }
}
