package io.halcyon.sql.ddl.publication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// Reads the parameters of a publication. Stateless.
final class PublicationOptions {
  private PublicationOptions() {}

  /// @throws SqlError 42601 if a parameter is unknown, repeated or invalid
  static PublicationDescriptor apply(List<Option> options, PublicationDescriptor publication) {
    Set<Operation> operations = publication.operations();
    boolean viaRoot = publication.viaRoot();
    Set<String> seen = new HashSet<>();
    for (Option option : options) {
      if (!seen.add(option.name())) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options", option.at());
      }
      switch (option.name()) {
        case "publish" -> operations = operations(option);
        case "publish_via_partition_root" -> viaRoot = flag(option);
        default ->
            throw invalid("unrecognized publication parameter: \"%s\"".formatted(option.name()));
      }
    }
    return publication.publishing(operations, viaRoot);
  }

  private static Set<Operation> operations(Option option) {
    if (option.value() == null) {
      throw invalid("publish requires a parameter");
    }
    String text = OptionText.of(option);
    return text.isBlank()
        ? Set.of()
        : Arrays.stream(text.split(",", -1))
            .map(word -> operation(word.strip()))
            .collect(Collectors.toSet());
  }

  private static Operation operation(String written) {
    if (written.isEmpty()) {
      throw invalid("invalid list syntax in parameter \"publish\"");
    }
    boolean quoted = written.length() > 1 && written.startsWith("\"") && written.endsWith("\"");
    String word =
        quoted ? written.substring(1, written.length() - 1) : written.toLowerCase(Locale.ROOT);
    return Arrays.stream(Operation.values())
        .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(word))
        .findAny()
        .orElseThrow(() ->
            invalid(
                "unrecognized value for publication option \"publish\": \"%s\"".formatted(word)));
  }

  private static boolean flag(Option option) {
    return switch (OptionText.of(option).toLowerCase(Locale.ROOT)) {
      case "true", "on", "1" -> true;
      case "false", "off", "0" -> false;
      default -> throw invalid(option.name() + " requires a Boolean value");
    };
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.SYNTAX_ERROR, message);
  }
}
