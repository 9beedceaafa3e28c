package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions that convert values of any type to text: `concat`, `format`, quoting and the like.
final class FormatFunctions {
  private FormatFunctions() {}

  static void define(KernelTable table) {
    table.typed(
        "text_concat",
        types -> (a, s) -> isNullArray(types, a) ? null : joined("", texts(types, a, 0, s, true)));
    table.typed(
        "text_concat_ws",
        types ->
            (a, s) ->
                a[0] == null || isNullArray(types, a)
                    ? null
                    : joined((String) a[0], texts(types, a, 1, s, true)));
    table.typed("text_format", types -> (a, s) -> a[0] == null ? null : formatted(types, a, s));
    table.any(
        "text_format_nv",
        (a, s) -> a[0] == null ? null : Format.apply((String) a[0], List.of(), s));
    table.typed(
        "textanycat(text, anynonarray)",
        types ->
            (a, s) -> a[0] + asText(types.arguments().get(1), Objects.requireNonNull(a[1]), s));
    table.typed(
        "anytextcat(anynonarray, text)",
        types ->
            (a, s) -> asText(types.arguments().getFirst(), Objects.requireNonNull(a[0]), s) + a[1]);
    quoting(table);
    table.typed("pg_num_nulls", types -> (a, s) -> nulls(types, a, s, true));
    table.typed("pg_num_nonnulls", types -> (a, s) -> nulls(types, a, s, false));
    table.typed("pg_typeof", types -> (_, _) -> (long) types.arguments().getFirst().declaredOid());
    table.two("unicode_normalize_func", (String a, String form) -> normalized(a, form(form)));
    table.two(
        "unicode_is_normalized", (String a, String form) -> Normalizer.isNormalized(a, form(form)));
    table.one("unistr", Unistr::read);
    table.two(
        "parse_ident",
        (String a, Boolean strict) -> SqlArray.of(Types.TEXT, Identifiers.parse(a, strict)));
  }

  private static String normalized(String text, Normalizer.Form form) {
    // A character expands to at most 18 (Unicode's annex 15, section 9).
    ValueLimit.require(18L * text.length());
    return Normalizer.normalize(text, form);
  }

  private static String joined(String separator, List<@Nullable String> parts) {
    long length = (long) separator.length() * parts.size();
    for (String part : parts) {
      length += part == null ? 0 : part.length();
    }
    ValueLimit.require(length);
    return String.join(separator, parts);
  }

  /// Returns a value cast to text.
  private static String asText(SqlType type, Object value, SessionContext session) {
    return value instanceof Boolean bool ? bool.toString() : text(type, value, session);
  }

  static String text(SqlType type, Object value, SessionContext session) {
    return value instanceof Boolean bool
        ? bool.toString().substring(0, 1)
        : TextFormats.write(type, value, session);
  }

  /// Returns the texts of the arguments from `first` on, without NULLs if `skip`.
  private static List<@Nullable String> texts(
      CallTypes types,
      @Nullable Object[] arguments,
      int first,
      SessionContext session,
      boolean skip) {
    List<@Nullable String> texts = new ArrayList<>();
    if (types.variadicArray()) {
      if (arguments[first] instanceof SqlArray array) {
        for (@Nullable Object element : array.elements()) {
          add(texts, array.elementType(), element, session, skip);
        }
      }
      return texts;
    }
    for (int i = first; i < arguments.length; i++) {
      add(texts, types.arguments().get(i), arguments[i], session, skip);
    }
    return texts;
  }

  private static void add(
      List<@Nullable String> texts,
      SqlType type,
      @Nullable Object value,
      SessionContext session,
      boolean skip) {
    if (value != null) {
      texts.add(text(type, value, session));
    } else if (!skip) {
      texts.add(null);
    }
  }

  private static @Nullable Integer nulls(
      CallTypes types, @Nullable Object[] arguments, SessionContext session, boolean wanted) {
    if (types.variadicArray() && arguments[0] == null) {
      return null;
    }
    int count = 0;
    for (@Nullable String text : texts(types, arguments, 0, session, false)) {
      count += (text == null) == wanted ? 1 : 0;
    }
    return count;
  }

  private static String formatted(
      CallTypes types, @Nullable Object[] arguments, SessionContext session) {
    return Format.apply(
        (String) Objects.requireNonNull(arguments[0]),
        texts(types, arguments, 1, session, false),
        session);
  }

  static String quoteIdentifier(String name, SessionContext session) {
    return "on".equals(session.services().settings().find(QuotedName.QUOTE_ALL))
        ? QuotedName.always(name)
        : QuotedName.of(name);
  }

  private static void quoting(KernelTable table) {
    table.oneIn("quote_ident", FormatFunctions::quoteIdentifier);
    table.one("quote_literal", FormatFunctions::quoteLiteral);
    table.any("quote_nullable", (a, _) -> a[0] == null ? "NULL" : quoteLiteral((String) a[0]));
    table.typed(
        "quote_literal(anyelement)",
        types ->
            (a, s) ->
                quoteLiteral(
                    asText(types.arguments().getFirst(), Objects.requireNonNull(a[0]), s)));
    table.typed(
        "quote_nullable(anyelement)",
        types ->
            (a, s) ->
                a[0] == null
                    ? "NULL"
                    : quoteLiteral(
                        asText(types.arguments().getFirst(), Objects.requireNonNull(a[0]), s)));
  }

  static String quoteLiteral(String text) {
    ValueLimit.require(2L * text.length());
    String quoted = QuotedLiteral.of(text.replace("\\", "\\\\"));
    return text.indexOf('\\') >= 0 ? "E" + quoted : quoted;
  }

  private static Normalizer.Form form(String name) {
    return switch (name.toUpperCase(java.util.Locale.ROOT)) {
      case "NFC" -> Normalizer.Form.NFC;
      case "NFD" -> Normalizer.Form.NFD;
      case "NFKC" -> Normalizer.Form.NFKC;
      case "NFKD" -> Normalizer.Form.NFKD;
      default ->
          throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE, "invalid normalization form: " + name);
    };
  }

  private static boolean isNullArray(CallTypes types, @Nullable Object[] arguments) {
    return types.variadicArray() && arguments[arguments.length - 1] == null;
  }
}
