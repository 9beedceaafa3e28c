package io.halcyon.bench.tpcc;

import io.halcyon.core.runtime.Randomness;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/// The random values of clauses 2.1.6 and 4.3.2. All ranges are inclusive. Not thread-safe.
final class Generator {
  private static final List<String> SYLLABLES =
      List.of("BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING");
  private static final String DIGITS = "0123456789";
  private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final String ALPHANUMERIC = DIGITS + LETTERS + LETTERS.toLowerCase(Locale.ROOT);
  private static final String ORIGINAL = "ORIGINAL";

  // NURand's constants. The two for last names must differ by 65 to 119, but not by 96 or 112.
  private static final int C_LAST_LOAD = 41;
  private static final int C_LAST_RUN = 131;
  private static final int C_CUSTOMER = 613;
  private static final int C_ITEM = 5_077;

  private final RandomGenerator random;
  private final Scale scale;

  Generator(long seed, Scale scale) {
    this.random = Randomness.seeded(seed);
    this.scale = scale;
  }

  int uniform(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  boolean percent(int chance) {
    return uniform(1, 100) <= chance;
  }

  /// The bounds are in units of the last decimal place.
  BigDecimal decimal(int min, int max, int places) {
    return BigDecimal.valueOf(uniform(min, max), places);
  }

  private int nuRand(int a, int c, int min, int max) {
    return ((uniform(0, a) | uniform(min, max)) + c) % (max - min + 1) + min;
  }

  int district() {
    return uniform(1, Scale.DISTRICTS);
  }

  int customer() {
    return nuRand(1_023, C_CUSTOMER, 1, scale.customers());
  }

  int item() {
    return nuRand(8_191, C_ITEM, 1, scale.items());
  }

  int unusedItem() {
    return scale.items() + 1;
  }

  /// Returns another warehouse, unless there is only one.
  int remoteWarehouse(int home) {
    return scale.warehouses() == 1
        ? home
        : (home - 1 + uniform(1, scale.warehouses() - 1)) % scale.warehouses() + 1;
  }

  String lastNameToFind() {
    return lastName(nuRand(255, C_LAST_RUN, 0, scale.lastNames() - 1));
  }

  /// The first third of a district's customers have every name once.
  String lastNameToLoad(int customer) {
    return lastName(
        customer <= scale.lastNames()
            ? customer - 1
            : nuRand(255, C_LAST_LOAD, 0, scale.lastNames() - 1));
  }

  static String lastName(int number) {
    return SYLLABLES.get(number / 100)
        + SYLLABLES.get(number / 10 % 10)
        + SYLLABLES.get(number % 10);
  }

  String text(int lengthMin, int lengthMax) {
    return string(ALPHANUMERIC, uniform(lengthMin, lengthMax));
  }

  String digits(int length) {
    return string(DIGITS, length);
  }

  /// Returns two street lines, city, state and zip code.
  List<String> address() {
    return List.of(
        text(10, 20), text(10, 20), text(10, 20), string(LETTERS, 2), digits(4) + "11111");
  }

  /// Returns `I_DATA` or `S_DATA`, of which a tenth mark a brand item.
  String itemData() {
    StringBuilder data = new StringBuilder(text(26, 50));
    if (percent(10)) {
      int at = uniform(0, data.length() - ORIGINAL.length());
      data.replace(at, at + ORIGINAL.length(), ORIGINAL);
    }
    return data.toString();
  }

  /// Returns an exponentially distributed time, of at most ten times its mean (clause 5.2.5.4).
  Duration thinkTime(Duration mean) {
    return Duration.ofMillis(Math.round(Math.min(random.nextExponential(), 10) * mean.toMillis()));
  }

  <T> List<T> shuffled(List<T> values) {
    List<T> order = new ArrayList<>(values);
    for (int i = order.size() - 1; i > 0; i--) {
      Collections.swap(order, i, uniform(0, i));
    }
    return order;
  }

  private String string(String alphabet, int length) {
    char[] text = new char[length];
    for (int i = 0; i < length; i++) {
      text[i] = alphabet.charAt(random.nextInt(alphabet.length()));
    }
    return new String(text);
  }
}
