package io.halcyon.sql.formatting;

import static io.halcyon.sql.formatting.NumberSymbol.ANCHORED_SIGN;
import static io.halcyon.sql.formatting.NumberSymbol.BRACKETS;
import static io.halcyon.sql.formatting.NumberSymbol.FILL;
import static io.halcyon.sql.formatting.NumberSymbol.MINUS;
import static io.halcyon.sql.formatting.NumberSymbol.POINT;
import static io.halcyon.sql.formatting.NumberSymbol.SIGN;
import static io.halcyon.sql.formatting.NumberSymbol.ZERO;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.formatting.NumberTemplate.Item;
import io.halcyon.sql.text.scalar.Spaces;
import java.util.ArrayList;
import java.util.List;

/// Places a rounded number in a template.
///
/// Each digit position and the point is a cell. The cells are filled first, the signs are attached
/// to the outermost of them, and then they are interleaved with the template's other items.
final class NumberLayout {
  private static final int ROMAN_WIDTH = 15;

  private final NumberTemplate template;
  private final boolean negative;
  private final String padding;
  private final List<String> cells = new ArrayList<>();

  /// The index of the first cell that is not padding.
  private int firstShown;

  private NumberLayout(NumberTemplate template, boolean negative) {
    this.template = template;
    this.negative = negative;
    this.padding = template.has(FILL) ? "" : " ";
  }

  /// @param digits without a sign; or the word for a value that is not finite
  /// @param scale the digits after the point that the value has
  static String decimal(NumberTemplate template, boolean negative, String digits, int scale) {
    int point = digits.indexOf('.');
    String whole = point < 0 ? digits : digits.substring(0, point);
    String fraction = point < 0 ? "" : digits.substring(point);
    if (whole.length() > template.wholeDigits()) {
      whole = "#".repeat(template.wholeDigits());
      fraction = "." + "#".repeat(scale);
    }
    NumberLayout layout = new NumberLayout(template, negative);
    layout.fill(whole, template.has(POINT) ? fraction : "", scale);
    return layout.interleave(whole);
  }

  /// @param value an integer, or not finite
  static String roman(NumberTemplate template, double value) {
    String numeral =
        value >= 1 && value <= Numerals.ROMAN_MAX
            ? Numerals.roman((int) value)
            : "#".repeat(ROMAN_WIDTH);
    NumberLayout layout = new NumberLayout(template, false);
    StringBuilder text = new StringBuilder();
    for (Item item : template.items()) {
      switch (item.symbol()) {
        case ROMAN ->
            text.repeat(layout.padding, ROMAN_WIDTH - numeral.length())
                .append(LetterCase.of(item.text()).apply(numeral));
        case COMMA, MINUS, PLUS -> text.append(layout.padding);
        case CURRENCY -> text.append(' ');
        case TEXT -> text.append(item.text());
        default -> {}
      }
    }
    return text.toString();
  }

  /// @param fraction with its point; empty if there is none
  private void fill(String whole, String fraction, int scale) {
    int unused = template.wholeDigits() - whole.length();
    String kept = template.has(FILL) ? withoutTrailingZeros(fraction) : fraction;
    // 0.5 is written as .5, unless the template requires zeros or no digit would remain.
    boolean bareFraction =
        whole.equals("0") && scale > 0 && template.firstZero() < 0 && !kept.equals(".");
    firstShown = template.firstZero() < 0 ? unused : Math.min(unused, template.firstZero());
    for (int i = 0; i < unused; i++) {
      cells.add(i < firstShown ? padding : "0");
    }
    String shown = whole + kept;
    for (int i = 0; i < shown.length(); i++) {
      cells.add(shown.substring(i, i + 1));
    }
    if (bareFraction) {
      cells.set(firstShown++, padding);
    }
    if (firstShown < cells.size()) {
      cells.set(firstShown, leadingSign() + cells.get(firstShown));
    }
    if (!cells.isEmpty() && fraction.isEmpty() != template.has(POINT)) {
      cells.set(cells.size() - 1, cells.getLast() + trailingSign());
    }
    for (int i = kept.length(); i < fraction.length(); i++) {
      cells.add("");
    }
  }

  private String withoutTrailingZeros(String fraction) {
    int required = Math.max(1, template.lastZero() - template.wholeDigits() + 2);
    int end = fraction.length();
    while (end > required && fraction.charAt(end - 1) == '0') {
      end--;
    }
    return fraction.substring(0, end);
  }

  private String leadingSign() {
    if (template.has(MINUS) || template.has(SIGN)) {
      return "";
    }
    if (template.has(ANCHORED_SIGN)) {
      return template.signLeads() ? sign() : "";
    }
    if (template.has(BRACKETS)) {
      return negative ? "<" : bracketPadding();
    }
    return negative ? "-" : padding;
  }

  private String trailingSign() {
    if (template.has(BRACKETS)) {
      return negative ? ">" : bracketPadding();
    }
    return template.has(ANCHORED_SIGN) && !template.signLeads() ? sign() : "";
  }

  private String bracketPadding() {
    return template.hasFloatingSign() ? " " : padding;
  }

  private String sign() {
    return negative ? "-" : "+";
  }

  private String interleave(String whole) {
    StringBuilder text = new StringBuilder();
    int placed = 0;
    for (Item item : template.items()) {
      if (item.symbol().isPlace()) {
        if (placed < cells.size()) {
          text.append(cells.get(placed++));
        } else if (!(template.has(FILL) && placed > template.wholeDigits())
            || item.symbol() == ZERO) {
          // As in PostgreSQL, the output ends at a position for which the value has no digit.
          break;
        }
        continue;
      }
      text.append(
          switch (item.symbol()) {
            case COMMA -> followsDigit(placed) ? "," : padding;
            case CURRENCY -> " ";
            case MINUS -> negative ? "-" : padding;
            case PLUS -> negative ? padding : "+";
            case SIGN -> sign();
            case ORDINAL -> ordinal(whole, item);
            case TEXT -> item.text();
            default -> "";
          });
    }
    return text.toString();
  }

  private boolean followsDigit(int placed) {
    return placed > firstShown
        && placed - 1 != template.wholeDigits()
        && !cells.get(placed - 1).isEmpty();
  }

  private String ordinal(String whole, Item item) {
    if (negative || template.has(POINT) || whole.startsWith("#")) {
      return "";
    }
    if (whole.isEmpty() || !Spaces.isDigit(whole.charAt(0))) {
      String shown = whole.isEmpty() ? "." : whole;
      throw new SqlError(SqlState.INVALID_TEXT_REPRESENTATION, "\"" + shown + "\" is not a number");
    }
    return LetterCase.of(item.text()).apply(Numerals.ordinalEnding(whole));
  }
}
