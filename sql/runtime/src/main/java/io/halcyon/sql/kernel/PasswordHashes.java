package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.Md5Crypt;
import org.apache.commons.codec.digest.UnixCrypt;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/// `crypt` and `gen_salt`: bcrypt, and for old hashes MD5 and DES. Stateless.
final class PasswordHashes {
  private static final String LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  private static final String BASE64 = LETTERS + "+/";
  private static final String BCRYPT64 = "./" + LETTERS;
  private static final Pattern BCRYPT =
      Pattern.compile("\\$(2[aby])\\$(0[4-9]|[12]\\d|3[01])\\$([./A-Za-z0-9]{22})");
  private static final Pattern MD5 =
      Pattern.compile("\\$1\\$([./A-Za-z0-9]{8}|[./A-Za-z0-9]{1,7}(\\$|\\z))");
  private static final Pattern DES = Pattern.compile("[./A-Za-z0-9]{2}");
  private static final int DEFAULT_COST = 6;

  /// A hash cannot be cancelled. These limits keep it to a few seconds.
  private static final int COST_MAX = 16;

  private static final int MD5_PASSWORD_BYTES_MAX = 1 << 16;

  private PasswordHashes() {}

  /// @param salt as of {@link #salt}, or a hash, which begins with its salt
  static String crypt(String password, String salt) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    Matcher bcrypt = BCRYPT.matcher(salt);
    if (bcrypt.lookingAt()) {
      int cost = Integer.parseInt(bcrypt.group(2));
      requireAtMost("bcrypt cost", cost, COST_MAX);
      return OpenBSDBCrypt.generate(
          bcrypt.group(1),
          bytes,
          Base64.getDecoder().decode(translated(bcrypt.group(3), BCRYPT64, BASE64)),
          cost);
    }
    Matcher md5 = MD5.matcher(salt);
    if (md5.lookingAt()) {
      requireAtMost("password length", bytes.length, MD5_PASSWORD_BYTES_MAX);
      return Md5Crypt.md5Crypt(bytes, md5.group());
    }
    if (DES.matcher(salt).lookingAt()) {
      return UnixCrypt.crypt(bytes, salt.substring(0, 2));
    }
    throw salt.startsWith("_") ? noExtendedDes() : Failures.invalidParameter("invalid salt");
  }

  /// @param rounds 0 for the default
  static String salt(String kind, int rounds, SessionContext session) {
    String random =
        translated(
            Base64.getEncoder()
                .withoutPadding()
                .encodeToString(session.services().inputs().secret(16)),
            BASE64,
            BCRYPT64);
    return switch (kind.toLowerCase(Locale.ROOT)) {
      case "bf" -> {
        if (rounds != 0 && (rounds < 4 || rounds > 31)) {
          throw Failures.invalidParameter("gen_salt: Incorrect number of rounds");
        }
        yield String.format(
            Locale.ROOT, "$2a$%02d$%s", rounds == 0 ? DEFAULT_COST : rounds, random);
      }
      case "md5" -> fixedRounds(rounds, 1_000, "$1$" + random.substring(0, 8));
      case "des" -> fixedRounds(rounds, 25, random.substring(0, 2));
      case "xdes" -> throw noExtendedDes();
      default -> throw Failures.invalidParameter("gen_salt: Unknown salt algorithm");
    };
  }

  private static String fixedRounds(int asked, int fixed, String salt) {
    if (asked != 0 && asked != fixed) {
      throw Failures.invalidParameter("gen_salt: Incorrect number of rounds");
    }
    return salt;
  }

  private static SqlError noExtendedDes() {
    return SqlError.unsupported("the password hash xdes").withHint("Use bf.");
  }

  private static void requireAtMost(String what, int value, int max) {
    if (value > max) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "%s %d exceeds the maximum of %d".formatted(what, value, max));
    }
  }

  private static String translated(String text, String from, String to) {
    StringBuilder result = new StringBuilder();
    text.chars().forEach(c -> result.append(to.charAt(from.indexOf(c))));
    return result.toString();
  }
}
