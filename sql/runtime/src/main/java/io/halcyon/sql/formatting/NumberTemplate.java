package io.halcyon.sql.formatting;

import static io.halcyon.sql.formatting.NumberSymbol.ANCHORED_SIGN;
import static io.halcyon.sql.formatting.NumberSymbol.BRACKETS;
import static io.halcyon.sql.formatting.NumberSymbol.EXPONENT;
import static io.halcyon.sql.formatting.NumberSymbol.FILL;
import static io.halcyon.sql.formatting.NumberSymbol.MINUS;
import static io.halcyon.sql.formatting.NumberSymbol.NINE;
import static io.halcyon.sql.formatting.NumberSymbol.PLUS;
import static io.halcyon.sql.formatting.NumberSymbol.POINT;
import static io.halcyon.sql.formatting.NumberSymbol.ROMAN;
import static io.halcyon.sql.formatting.NumberSymbol.SHIFT;
import static io.halcyon.sql.formatting.NumberSymbol.SIGN;
import static io.halcyon.sql.formatting.NumberSymbol.TEXT;
import static io.halcyon.sql.formatting.NumberSymbol.ZERO;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A parsed template for numbers. Immutable once constructed.
final class NumberTemplate {
  private static final Map<String, NumberSymbol> SYMBOLS = symbolsBySpelling();
  private static final TemplateScanner.Keywords KEYWORDS =
      new TemplateScanner.Keywords(SYMBOLS.keySet());

  private static final String SHIFT_AND_POINT = "cannot use \"V\" and decimal point together";
  private static final List<Conflict> CONFLICTS =
      List.of(
          new Conflict(NINE, "\"9\" must be ahead of \"PR\"", Set.of(BRACKETS)),
          new Conflict(ZERO, "\"0\" must be ahead of \"PR\"", Set.of(BRACKETS)),
          new Conflict(POINT, "multiple decimal points", Set.of(POINT)),
          new Conflict(POINT, SHIFT_AND_POINT, Set.of(SHIFT)),
          new Conflict(SHIFT, SHIFT_AND_POINT, Set.of(POINT)),
          new Conflict(ANCHORED_SIGN, "cannot use \"S\" twice", Set.of(ANCHORED_SIGN)),
          new Conflict(
              ANCHORED_SIGN,
              "cannot use \"S\" and \"PL\"/\"MI\"/\"SG\"/\"PR\" together",
              Set.of(PLUS, MINUS, SIGN, BRACKETS)),
          new Conflict(MINUS, "cannot use \"S\" and \"MI\" together", Set.of(ANCHORED_SIGN)),
          new Conflict(PLUS, "cannot use \"S\" and \"PL\" together", Set.of(ANCHORED_SIGN)),
          new Conflict(SIGN, "cannot use \"S\" and \"SG\" together", Set.of(ANCHORED_SIGN)),
          new Conflict(
              BRACKETS,
              "cannot use \"PR\" and \"S\"/\"PL\"/\"MI\"/\"SG\" together",
              Set.of(ANCHORED_SIGN, PLUS, MINUS, SIGN)));
  private static final Set<NumberSymbol> NOT_WITH_EXPONENT =
      Set.of(FILL, ANCHORED_SIGN, BRACKETS, MINUS, PLUS, SIGN, ROMAN, SHIFT);

  private static final int KEPT_LENGTH_MAX = 256;
  private static volatile @Nullable NumberTemplate last;

  private final String source;
  private final List<Item> items = new ArrayList<>();
  private final Set<NumberSymbol> present = EnumSet.noneOf(NumberSymbol.class);
  private int wholeDigits;
  private int fractionDigits;
  private int shift;
  private int firstZero = -1;
  private int lastZero = -1;
  private int digitsBeforeSign;
  private boolean signAfterPoint;
  private boolean leadingBlank;

  /// @param text the keyword as it is spelled, or the literal character
  record Item(NumberSymbol symbol, String text) {}

  /// A symbol that must not come after certain others.
  private record Conflict(NumberSymbol symbol, String message, Set<NumberSymbol> earlier) {}

  /// Parses a template. The rows of a query usually share one template, so the last is cached.
  static NumberTemplate of(String template) {
    NumberTemplate known = last;
    if (known == null || !known.source.equals(template)) {
      known = new NumberTemplate(template);
      last = template.length() <= KEPT_LENGTH_MAX ? known : null;
    }
    return known;
  }

  private NumberTemplate(String template) {
    source = template;
    TemplateScanner scanner = new TemplateScanner(template);
    while (scanner.hasMore()) {
      String spelling = scanner.keyword(KEYWORDS);
      if (spelling != null) {
        add(Objects.requireNonNull(SYMBOLS.get(spelling)), spelling);
      } else {
        String text = scanner.accept("\"") ? scanner.quoted() : scanner.character();
        text.codePoints().forEach(c -> items.add(new Item(TEXT, Character.toString(c))));
      }
    }
  }

  private static Map<String, NumberSymbol> symbolsBySpelling() {
    Map<String, NumberSymbol> symbols = new HashMap<>();
    for (NumberSymbol symbol : NumberSymbol.values()) {
      for (String spelling : symbol.spellings()) {
        symbols.put(spelling, symbol);
        symbols.put(LetterCase.LOWER.apply(spelling), symbol);
      }
    }
    return symbols;
  }

  private void add(NumberSymbol symbol, String spelling) {
    requireAllowed(symbol);
    if (symbol == ZERO) {
      lastZero = wholeDigits - shift + fractionDigits;
      firstZero = firstZero < 0 && !has(POINT) ? lastZero : firstZero;
    }
    if (symbol == NINE || symbol == ZERO) {
      fractionDigits += has(POINT) ? 1 : 0;
      wholeDigits += has(POINT) ? 0 : 1;
      shift += symbol == NINE && has(SHIFT) ? 1 : 0;
    }
    if (symbol == ANCHORED_SIGN) {
      digitsBeforeSign = wholeDigits - shift;
      signAfterPoint = has(POINT);
    }
    leadingBlank |= spelling.equalsIgnoreCase("B") && wholeDigits + fractionDigits == 0;
    present.add(symbol);
    items.add(new Item(symbol, spelling));
  }

  private void requireAllowed(NumberSymbol symbol) {
    if (has(EXPONENT)) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          symbol == EXPONENT
              ? "cannot use \"EEEE\" twice"
              : "\"EEEE\" must be the last pattern used");
    }
    if (symbol == EXPONENT && (hasAny(NOT_WITH_EXPONENT) || leadingBlank)) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "\"EEEE\" is incompatible with other formats")
          .withDetail("\"EEEE\" may only be used together with digit and decimal point patterns.");
    }
    for (Conflict conflict : CONFLICTS) {
      if (conflict.symbol() == symbol && hasAny(conflict.earlier())) {
        throw new SqlError(SqlState.SYNTAX_ERROR, conflict.message());
      }
    }
  }

  private boolean hasAny(Set<NumberSymbol> symbols) {
    for (NumberSymbol symbol : symbols) {
      if (has(symbol)) {
        return true;
      }
    }
    return false;
  }

  List<Item> items() {
    return items;
  }

  boolean has(NumberSymbol symbol) {
    return present.contains(symbol);
  }

  /// Returns the number of digits before the point, including those after `V`.
  int wholeDigits() {
    return wholeDigits;
  }

  int fractionDigits() {
    return fractionDigits;
  }

  /// Returns the power of ten by which `V` multiplies.
  int shift() {
    return shift;
  }

  /// Returns the index of the first `0` among the digits before the point; -1 if there is none.
  int firstZero() {
    return firstZero;
  }

  /// Returns the index of the last `0` among all digits; -1 if there is none.
  int lastZero() {
    return lastZero;
  }

  /// Returns whether a sign has a position of its own: `MI`, `PL` or `SG`.
  boolean hasFloatingSign() {
    return has(MINUS) || has(PLUS) || has(SIGN);
  }

  /// Returns whether there is an `S` with whole digits after it, which puts the sign in front.
  boolean signLeads() {
    return has(ANCHORED_SIGN) && !signAfterPoint && digitsBeforeSign < wholeDigits;
  }
}
