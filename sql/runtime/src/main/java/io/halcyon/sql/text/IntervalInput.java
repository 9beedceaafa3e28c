package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.DateTimeTokens.Kind;
import io.halcyon.sql.text.DateTimeTokens.Token;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.IntervalFields;
import io.halcyon.sql.value.Interval;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads intervals (PostgreSQL manual, 8.5.4). Each unit may be given once.
///
/// ```
/// interval = term {term} ["ago"]
/// term     = quantity [unit] | years "-" months | clock
/// ```
final class IntervalInput {
  private static final Pattern QUANTITY = Pattern.compile("(\\d*)(\\.\\d*)?");
  private static final Pattern YEARS_AND_MONTHS = Pattern.compile("(\\d+)-(\\d{1,9})");
  private static final Pattern CLOCK = Pattern.compile("(\\d+):(\\d*)(?::(\\d*))?(\\.\\d*)?");

  private final String text;
  private final int range;
  private final IntervalSum sum = new IntervalSum();
  private final Set<IntervalUnits> given = EnumSet.noneOf(IntervalUnits.class);

  /// @param sign `+` or `-` as written; a space if there is none
  private record Term(char sign, String digits, @Nullable IntervalUnits unit) {
    boolean isClock() {
      return digits.contains(":");
    }

    boolean isYearsAndMonths() {
      return digits.contains("-");
    }
  }

  private IntervalInput(String text, int range) {
    this.text = text;
    this.range = range;
  }

  /// @param modifier the type modifier, which determines the unit of a bare number and truncates
  ///   the result; -1 if there is none
  static Interval read(String text, int modifier, IntervalStyle style) {
    IntervalInput input = new IntervalInput(text, IntervalFields.range(modifier));
    Interval interval;
    try {
      interval = text.startsWith("P") ? IsoInterval.read(text) : input.sumOfTerms(style);
    } catch (ArithmeticException | NumberFormatException overflow) {
      throw input.fieldOutOfRange();
    }
    if (interval == null) {
      throw input.invalid();
    }
    return IntervalCut.to(interval, modifier);
  }

  private Interval sumOfTerms(IntervalStyle style) {
    List<Token> tokens = DateTimeTokens.of(text);
    boolean ago = !tokens.isEmpty() && tokens.getLast().text().equals("ago");
    List<Term> terms = terms(ago ? tokens.subList(0, tokens.size() - 1) : tokens);
    // In the SQL standard, a leading minus applies to all fields.
    boolean negated =
        style == IntervalStyle.SQL_STANDARD
            && terms.getFirst().sign() == '-'
            && terms.stream().skip(1).allMatch(term -> term.sign() == ' ');
    for (int i = 0; i < terms.size(); i++) {
      Term term = terms.get(i);
      int sign = negated || term.sign() == '-' ? -1 : 1;
      if (term.isClock()) {
        clock(term.digits(), sign);
      } else if (term.isYearsAndMonths()) {
        yearsAndMonths(term.digits(), sign);
      } else {
        quantity(term.digits(), sign, unitOf(terms, i));
      }
    }
    return sum.total(ago);
  }

  private List<Term> terms(List<Token> tokens) {
    List<Term> terms = new ArrayList<>();
    for (Token token : tokens) {
      String word = token.text();
      if (token.kind() == Kind.SIGNED) {
        terms.add(new Term(word.charAt(0), word.substring(1), null));
      } else if (token.kind() != Kind.WORD) {
        terms.add(new Term(' ', word, null));
      } else {
        IntervalUnits unit = IntervalUnits.find(word);
        require(unit != null && unit != IntervalUnits.QUARTER && !terms.isEmpty());
        Term last = terms.removeLast();
        require(last.unit() == null && !last.isClock());
        terms.add(new Term(last.sign(), last.digits(), unit));
      }
    }
    require(!terms.isEmpty());
    return terms;
  }

  /// A trailing number without a unit is in the type's last field. One that precedes hours is in
  /// days.
  private IntervalUnits unitOf(List<Term> terms, int index) {
    IntervalUnits written = terms.get(index).unit();
    if (written != null) {
      return written;
    }
    if (index == terms.size() - 1) {
      return IntervalCut.lastField(range);
    }
    Term next = terms.get(index + 1);
    require(
        next.isClock()
            || (!next.isYearsAndMonths() && unitOf(terms, index + 1) == IntervalUnits.HOUR));
    return IntervalUnits.DAY;
  }

  private void quantity(String digits, int sign, IntervalUnits unit) {
    Matcher number = matched(QUANTITY, digits);
    long whole = Long.parseLong((sign < 0 ? "-0" : "0") + number.group(1));
    double fraction = number.group(2) == null ? 0 : Double.parseDouble("0" + number.group(2));
    give(unit);
    if (unit == IntervalUnits.SECOND && fraction != 0) {
      give(IntervalUnits.MILLISECOND, IntervalUnits.MICROSECOND);
    }
    sum.add(unit, whole, sign * fraction);
  }

  private void yearsAndMonths(String digits, int sign) {
    Matcher fields = matched(YEARS_AND_MONTHS, digits);
    sum.add(IntervalUnits.YEAR, sign * integer(fields.group(1)), 0);
    sum.add(IntervalUnits.MONTH, sign * atMost(11, fields.group(2)), 0);
    give(IntervalUnits.MONTH);
  }

  /// Two fields are minutes and seconds if they have a fraction or the type is `MINUTE TO SECOND`.
  private void clock(String digits, int sign) {
    Matcher fields = matched(CLOCK, digits);
    String fraction = fields.group(4);
    boolean withoutHours =
        fields.group(3) == null
            && (fraction != null || range == (IntervalFields.MINUTE | IntervalFields.SECOND));
    int minutes = withoutHours ? 1 : 2;
    sum.add(IntervalUnits.HOUR, withoutHours ? 0 : sign * integer(fields.group(1)), 0);
    sum.add(IntervalUnits.MINUTE, sign * atMost(59, fields.group(minutes)), 0);
    sum.add(IntervalUnits.SECOND, sign * atMost(60, fields.group(minutes + 1)), 0);
    if (fraction != null) {
      long micros = ParsedTime.scaled(fraction, Calendar.MICROS_PER_SECOND);
      sum.add(IntervalUnits.MICROSECOND, sign * micros, 0);
    }
    give(IntervalUnits.HOUR, IntervalUnits.MINUTE, IntervalUnits.SECOND);
  }

  private void give(IntervalUnits... units) {
    for (IntervalUnits unit : units) {
      require(given.add(unit));
    }
  }

  private Matcher matched(Pattern pattern, String digits) {
    Matcher matcher = pattern.matcher(digits);
    require(matcher.matches());
    return matcher;
  }

  private static long integer(@Nullable String digits) {
    return digits == null || digits.isEmpty() ? 0 : Long.parseLong(digits);
  }

  private long atMost(int max, @Nullable String digits) {
    long value = integer(digits);
    if (value > max) {
      throw fieldOutOfRange();
    }
    return value;
  }

  private void require(boolean wellFormed) {
    if (!wellFormed) {
      throw invalid();
    }
  }

  private SqlError invalid() {
    return new DateTimeErrors(text, "interval").invalid();
  }

  private SqlError fieldOutOfRange() {
    return new SqlError(
        SqlState.INTERVAL_FIELD_OVERFLOW, "interval field value out of range: \"" + text + "\"");
  }
}
