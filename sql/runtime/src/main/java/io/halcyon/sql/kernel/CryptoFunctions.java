package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The password hashes and the symmetric OpenPGP encryption of the extension `pgcrypto`. Bouncy
/// Castle is loaded at the first call.
final class CryptoFunctions {
  private CryptoFunctions() {}

  static void define(KernelTable table) {
    table.two("pg_crypt", (String password, String salt) -> PasswordHashes.crypt(password, salt));
    table.oneIn(
        "pg_gen_salt",
        (String kind, SessionContext session) -> PasswordHashes.salt(kind, 0, session));
    table.twoIn("pg_gen_salt_rounds", PasswordHashes::salt);
    for (String name : List.of("pgp_sym_encrypt_text", "pgp_sym_encrypt_bytea")) {
      table.any(
          name,
          (a, _) ->
              new Bytes(OpenPgp.encrypt(data(a), a[0] instanceof String, text(a[1]), options(a))));
    }
    table.any(
        "pgp_sym_decrypt_text",
        (a, _) -> Encoding.UTF8.decode(OpenPgp.decrypt(data(a), true, text(a[1]), options(a))));
    table.any(
        "pgp_sym_decrypt_bytea",
        (a, _) -> new Bytes(OpenPgp.decrypt(data(a), false, text(a[1]), options(a))));
    table.any("pg_armor", (a, _) -> PgpArmor.write(data(a), headers(a, 1), headers(a, 2)));
    table.one("pg_dearmor", (String armor) -> new Bytes(PgpArmor.read(armor)));
    table.rows("pgp_armor_headers", (a, _) -> PgpArmor.headers(text(a[0])));
  }

  private static byte[] data(@Nullable Object[] a) {
    return DigestFunctions.bytes(Objects.requireNonNull(a[0]));
  }

  private static String text(@Nullable Object argument) {
    return (String) Objects.requireNonNull(argument);
  }

  private static PgpOptions options(@Nullable Object[] a) {
    return new PgpOptions(a.length > 2 ? text(a[2]) : "");
  }

  private static SqlArray headers(@Nullable Object[] a, int position) {
    return position < a.length && a[position] instanceof SqlArray given
        ? given
        : SqlArray.empty(Types.TEXT);
  }

  /// Returns an error with the SQLSTATE that `pgcrypto` uses for all OpenPGP errors.
  static SqlError failure(String message) {
    return new SqlError(SqlState.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, message);
  }
}
