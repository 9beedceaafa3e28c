package io.halcyon.cli.server;

import io.halcyon.router.sql.DefaultIsolation;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The flag `--default-isolation` of the commands that start routers.
public final class IsolationOption {
  @Option(
      names = "--default-isolation",
      paramLabel = "LEVEL",
      converter = Converter.class,
      description =
          "Isolation of SQL transactions that name none: serializable (the default),"
              + " repeatable-read, or read-committed for applications that never retry. Sets"
              + " router.sql.default-isolation.")
  private @Nullable DefaultIsolation level;

  /// Returns null if the flag is absent.
  public @Nullable DefaultIsolation level() {
    return level;
  }

  /// Returns the flags of settings, followed by the one that this option stands for.
  List<String> after(List<String> flags) {
    return level == null
        ? flags
        : Stream.concat(flags.stream(), Stream.of("--router.sql.default-isolation=" + level))
            .toList();
  }

  static final class Converter implements ITypeConverter<DefaultIsolation> {
    @Override
    public DefaultIsolation convert(String text) {
      try {
        return DefaultIsolation.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
