package io.halcyon.cli.server;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import io.halcyon.core.config.ConfigException;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.config.Configured;
import io.halcyon.core.runtime.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Loads a server's settings from defaults, a file, the environment and flags.
final class ConfigOptions {
  /// The Halcyon environment variables that are not settings.
  private static final Set<String> OTHER_VARIABLES =
      Set.of(
          "HALCYON_AUDIT_LOG",
          "HALCYON_CONFIG",
          "HALCYON_ROUTER",
          "HALCYON_JAVA_OPTS",
          "HALCYON_CLASSPATH",
          "HALCYON_LOG_LEVEL",
          "HALCYON_MIGRATE_SOURCE",
          "HALCYON_MIGRATE_SOURCE_FROM_TARGET",
          "HALCYON_MIGRATE_SOURCE_PASSWORD_FILE",
          "HALCYON_MIGRATE_TARGET",
          "HALCYON_MIGRATE_TARGET_FROM_SOURCE",
          "HALCYON_MIGRATE_TARGET_PASSWORD_FILE",
          "HALCYON_PASSWORD",
          "HALCYON_QUIET",
          "HALCYON_TLS_CA",
          "HALCYON_TLS_CERT",
          "HALCYON_TLS_KEY",
          "HALCYON_USER",
          "HALCYON_VERIFY_SOURCE");

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  CommandSpec spec;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      defaultValue = "${env:HALCYON_CONFIG:-}",
      description = "YAML file with settings (env HALCYON_CONFIG).")
  private String file = "";

  /// Loads the settings of some roles. Those of another role keep their defaults and are not
  /// validated: a shared file may be valid for it only with that process's own flags.
  ///
  /// @param flags of the form `--key=value`
  /// @throws io.halcyon.core.config.ConfigException with every problem
  /// @throws IOException if the file cannot be read
  Configured<ServerConfig> load(
      Set<ServerRole> roles, Map<String, String> environment, List<String> flags)
      throws IOException {
    @Nullable String text = null;
    if (!file.isEmpty()) {
      Path path = Path.of(file);
      if (!Files.isReadable(path)) {
        throw new ParameterException(spec.commandLine(), "no such file: " + file);
      }
      text = read(path);
    }
    ConfigLoader<ServerConfig> loader = ConfigLoader.of("", ServerConfig.DEFAULT);
    if (text != null) {
      loader.file(file, text);
    }
    loader.environment(environment, OTHER_VARIABLES).flags(flags);
    for (ServerRole role : ServerRole.values()) {
      if (!roles.contains(role)) {
        loader.ignore(role.group());
      }
    }
    return MachineDefaults.apply(loader, Machine.current()).load();
  }

  private static String read(Path path) throws IOException {
    try (TextInput text = new TextInput(Files.newInputStream(path))) {
      return text.readAllAsString();
    } catch (InvalidInputException e) {
      throw new ConfigException(List.of(path + ": " + e.getMessage()));
    }
  }
}
