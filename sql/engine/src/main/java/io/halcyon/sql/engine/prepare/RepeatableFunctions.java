package io.halcyon.sql.engine.prepare;

import io.halcyon.sql.function.Function;
import java.util.regex.Pattern;

/// The built-in functions whose results depend on nothing but their arguments and the settings.
public final class RepeatableFunctions {
  /// The stable functions whose results depend on more.
  private static final Pattern CONTEXT_DEPENDENT =
      Pattern.compile(
          "now|age|(transaction|statement)_timestamp|current_.*|session_user|getpgusername|version"
              + "|pg_.*|has_.*|to_reg.*|reg(?!exp).*|.*_description|format_type|txid_.*"
              + "|inet_(client|server)_.*|enum_(first|last|range)|row_security_active|halcyon_.*"
              + "|oidvectortypes|.*_to_xml.*");

  private RepeatableFunctions() {}

  public static boolean includes(Function builtIn) {
    return switch (builtIn.volatility()) {
      case IMMUTABLE -> true;
      case STABLE -> !CONTEXT_DEPENDENT.matcher(builtIn.name()).matches();
      case VOLATILE -> false;
    };
  }
}
