package io.halcyon.sql.printer;

import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.Keywords;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The text that is being printed.
final class SqlText {
  private final StringBuilder text = new StringBuilder(128);
  private final Spelling spelling;

  SqlText(Spelling spelling) {
    this.spelling = spelling;
  }

  @Override
  public String toString() {
    return text.toString();
  }

  Spelling spelling() {
    return spelling;
  }

  /// Appends the text verbatim.
  SqlText raw(String part) {
    text.append(part);
    return this;
  }

  /// Appends `part` if `condition` is true.
  SqlText when(boolean condition, String part) {
    if (condition) {
      text.append(part);
    }
    return this;
  }

  <T> SqlText list(List<T> items, String separator, Consumer<? super T> item) {
    for (int i = 0; i < items.size(); i++) {
      if (i > 0) {
        text.append(separator);
      }
      item.accept(items.get(i));
    }
    return this;
  }

  <T> SqlText list(List<T> items, Consumer<? super T> item) {
    return list(items, ", ", item);
  }

  /// Prints `opening`, the items and `)`; nothing if there are none.
  <T> SqlText listIn(String opening, List<T> items, Consumer<? super T> item) {
    if (!items.isEmpty()) {
      text.append(opening);
      list(items, item);
      text.append(')');
    }
    return this;
  }

  SqlText names(String opening, List<String> names) {
    return listIn(opening, names, this::name);
  }

  /// Prints a name, quoted if it would otherwise be read as a different name or as a keyword.
  SqlText name(String name) {
    if (isPlain(name)) {
      text.append(name);
    } else if (IdName.is(name)) {
      text.append(IdName.of(name));
    } else {
      quotedName(name);
    }
    return this;
  }

  private void quotedName(String name) {
    text.append(QuotedName.always(name));
  }

  private static boolean isPlain(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean letter = (c >= 'a' && c <= 'z') || c == '_';
      boolean later = (c >= '0' && c <= '9') || c == '$';
      if (!letter && !(later && i > 0)) {
        return false;
      }
    }
    // The trigger row names `old` and `new` are not treated as keywords where a name is allowed.
    return !name.isEmpty()
        && (Keywords.of(name) == null || name.equals("old") || name.equals("new"));
  }

  /// Prints `before` and a name, if there is one.
  SqlText name(String before, @Nullable String name) {
    if (name != null) {
      text.append(before);
      name(name);
    }
    return this;
  }

  SqlText name(QualifiedName name) {
    return list(name.parts(), ".", this::name);
  }

  SqlText name(String before, @Nullable QualifiedName name) {
    if (name != null) {
      text.append(before);
      name(name);
    }
    return this;
  }

  SqlText string(String value) {
    String other = spelling.insteadOfString(value);
    text.append(other == null ? QuotedLiteral.of(value) : other);
    return this;
  }

  SqlText operator(OperatorName operator) {
    if (!operator.explicit()) {
      return raw(operator.symbol());
    }
    raw("OPERATOR(");
    operator.schema().forEach(part -> name(part).raw("."));
    return raw(operator.symbol()).raw(")");
  }

  SqlText role(RoleSpec role) {
    return role.kind() == RoleSpec.Kind.NAMED ? name(role.name()) : raw(role.kind().name());
  }

  SqlText roles(List<RoleSpec> roles) {
    return list(roles, this::role);
  }
}
