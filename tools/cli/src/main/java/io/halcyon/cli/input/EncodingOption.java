package io.halcyon.cli.input;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The option that declares the encoding of a command's input: a picocli mixin.
public final class EncodingOption {
  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      converter = Converter.class,
      description =
          "Encoding of the input, such as WIN1252 or LATIN1 (UTF-8). A byte-order mark overrides it.")
  private Charset charset = StandardCharsets.UTF_8;

  public Charset charset() {
    return charset;
  }

  static final class Converter implements ITypeConverter<Charset> {
    @Override
    public Charset convert(String name) {
      try {
        return Encodings.named(name);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
