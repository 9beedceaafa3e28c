package io.halcyon.sql.random;

import io.halcyon.core.runtime.Randomness;
import java.util.List;
import java.util.random.RandomGenerator;

/// Calls of `to_char` with every pattern and modifier, and of its inverses on what it writes, as it
/// is or slightly damaged.
final class RandomFormats {
  /// Zones that the JDK and the operating system agree on, in the past too.
  static final List<String> ZONES =
      words(
          "UTC America/Sao_Paulo Europe/Moscow Asia/Kathmandu America/St_Johns Europe/Dublin"
              + " Australia/Lord_Howe Asia/Seoul Etc/GMT+3 America/New_York UTC+3 5.5 -03:30 EST");

  private static final List<String> CLOCK =
      words("HH HH12 HH24 MI SS MS US FF1 FF2 FF3 FF4 FF5 FF6 SSSS SSSSS AM pm A.M. p.m. hh24 mi");
  private static final List<String> SPANS =
      words("Y,YYY YYYY YYY YY Y MM DD DDD W WW CC Q RM rm yyyy dd FX");
  private static final List<String> NAMES =
      words("BC ad B.C. a.d. MONTH Month month MON Mon mon DAY Day day DY Dy dy D ID TZH TZM tzh");
  private static final List<String> WEEK_DATES = words("IYYY IYY IY I IW IDDD J iw");
  private static final List<String> GAPS =
      List.of(
          "",
          "",
          " ",
          " ",
          " ",
          "-",
          "-",
          ":",
          "/",
          "  ",
          ", ",
          ".",
          "\"T\"",
          "x",
          " \"at\" ",
          "\\\"");
  private static final List<String> USUAL =
      List.of(
          "YYYY-MM-DD HH24:MI:SS.US",
          "YYYYMMDDHH24MISSFF3",
          "IYYY-IW-ID",
          "IYYY IDDD",
          "YYYY DDD BC",
          "CC YY MM BC",
          "YYYY WW D",
          "YYYY MM W",
          "FMDay, FMDDth FMMonth Y,YYY",
          "DD Mon YY HH12:MI AM",
          "FXYYYY-MM-DD HH24 TZH:TZM",
          "J SSSS");
  private static final List<String> NUMBERS =
      words(
          "0 1 -1 12 -12 485 -485 3999 4000 0.1 -0.1 0.5 2.5 12.45 -148.5 0.0004859 -0.001 9.995 99.99"
              + " 1234.567 -3148.5 1000000 1234567.123456789 111 22 1.50");
  private static final List<String> WHOLE =
      words("9 99 999 9999 0 000 0999 990 9099 9,999 9G999G999 0,000 99,99 9999999999 99:99");
  private static final List<String> FRACTIONS =
      words(".9 .99 .00 D999 .09 .90 .009 .9999999 . V9 V999 V90 .9,9");
  private static final List<String> DECORATIONS =
      words("S MI PL SG PR L TH th B C \"x9\" $ s mi _");

  private final RandomGenerator random;

  RandomFormats(long seed) {
    random = Randomness.seeded(seed);
  }

  private static List<String> words(String text) {
    return List.of(text.split(" "));
  }

  String next() {
    return "SELECT "
        + switch (random.nextInt(10)) {
          case 0 ->
              "to_char(%s, '%s')"
                  .formatted(
                      timestamp(),
                      template(List.of(CLOCK, SPANS, NAMES, WEEK_DATES, words("TZ tz OF TZ"))));
          case 1 ->
              "to_char(%s, '%s')"
                  .formatted(
                      interval(), template(List.of(CLOCK, CLOCK, CLOCK, SPANS, SPANS, NAMES)));
          case 2, 3, 4 -> {
            String template =
                random.nextInt(2) == 0
                    ? pick(USUAL) + pick(GAPS) + (random.nextInt(3) == 0 ? pick(NAMES) : "")
                    : template(List.of(CLOCK, SPANS, SPANS, NAMES, WEEK_DATES));
            yield inverse(pick(words("to_date to_timestamp to_timestamp")), timestamp(), template);
          }
          case 5, 6, 7 -> "to_char(%s, '%s')".formatted(number(), numberTemplate());
          default -> inverse("to_number", pick(NUMBERS), numberTemplate());
        };
  }

  private String inverse(String function, String value, String template) {
    String text = "to_char(%s, '%s')".formatted(value, template);
    if (random.nextInt(3) == 0) {
      String put = pick(List.of("", " ", "-", "+", "1", "0", "x", "  "));
      text =
          "overlay(%s PLACING '%s' FROM %d FOR %d)"
              .formatted(text, put, 1 + random.nextInt(12), random.nextInt(2));
    }
    return "%s(%s, '%s')".formatted(function, text, template);
  }

  private String template(List<List<String>> kinds) {
    StringBuilder template = new StringBuilder();
    for (int i = random.nextInt(4); i >= 0; i--) {
      template.append(sometimes(5, words("FM FM fm TM"))).append(pick(pick(kinds)));
      template.append(sometimes(7, words("TH th th SP"))).append(pick(GAPS));
    }
    return template.toString();
  }

  private String timestamp() {
    boolean modern = random.nextInt(5) > 0;
    return "%s '%04d-%02d-%02d %02d:%02d:%02d.%06d%s'"
        .formatted(
            pick(words("timestamp timestamptz timestamptz")),
            modern ? 1900 + random.nextInt(150) : 1 + random.nextInt(pick(List.of(3, 120, 4000))),
            1 + random.nextInt(12),
            1 + random.nextInt(28),
            random.nextInt(24),
            random.nextInt(60),
            random.nextInt(60),
            random.nextInt(1_000_000),
            modern ? "" : sometimes(2, List.of(" BC")));
  }

  private String interval() {
    return "make_interval(0, %d, 0, %d, 0, 0, %d.%03d)"
        .formatted(signed(3000), signed(400), signed(400_000), random.nextInt(1000));
  }

  private int signed(int bound) {
    return random.nextInt(pick(List.of(1, 14, bound))) * (random.nextInt(3) == 0 ? -1 : 1);
  }

  private String number() {
    return random.nextInt(20) == 0
        ? "'%s'::%s".formatted(pick(words("NaN Infinity -Infinity")), pick(words("numeric float8")))
        : "(%s)::%s".formatted(pick(NUMBERS), pick(words("numeric numeric int int8 real float8")));
  }

  private String numberTemplate() {
    return switch (random.nextInt(12)) {
      case 0 -> pick(words("RN rn FMRN FMrn \"No.\"RN"));
      case 1 -> sometimes(9, DECORATIONS) + pick(WHOLE) + sometimes(1, FRACTIONS) + "EEEE";
      default ->
          sometimes(3, List.of("FM"))
              + sometimes(3, DECORATIONS)
              + (random.nextInt(15) == 0 ? "" : pick(WHOLE))
              + sometimes(12, DECORATIONS)
              + sometimes(2, FRACTIONS)
              + sometimes(3, DECORATIONS);
    };
  }

  private String sometimes(int oneIn, List<String> choices) {
    return random.nextInt(oneIn) == 0 ? pick(choices) : "";
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
