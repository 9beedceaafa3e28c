package io.halcyon.router.console;

import io.halcyon.core.config.Describe;
import java.time.Duration;

/// Settings of the console, prefix `router.console`.
@Describe("The console.")
public record ConsoleConfig(
    @Describe(
            "With `router.tls`: the port on which superusers get the whole console over HTTPS; 0 for none.")
        int httpsPort,
    @Describe(
            "Slow-statement threshold: slower statements are logged and listed with their "
                + "constants redacted; 0s disables this.")
        Duration slowStatement) {
  public static final ConsoleConfig DEFAULT = new ConsoleConfig(0, Duration.ofSeconds(1));

  public ConsoleConfig {
    if (httpsPort < 0 || httpsPort > 65_535) {
      throw new IllegalArgumentException(
          "router.console.https-port must be from 0 to 65535: " + httpsPort);
    }
    if (slowStatement.isNegative()) {
      throw new IllegalArgumentException(
          "router.console.slow-statement must not be negative: " + slowStatement);
    }
  }
}
