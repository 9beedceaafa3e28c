package io.halcyon.sql.schema;

import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.Extension;
import java.util.Arrays;
import java.util.stream.Collectors;

/// The statements about extensions, which migrations and dumps begin with. There is nothing to
/// install or remove (see {@link Extension}), and the client is told so.
record Extensions(Schema schema) {
  String create(ObjectStatement.CreateExtension create) {
    Extension extension = Extension.named(create.name()).orElseThrow(() -> missing(create.name()));
    for (Option option : create.options()) {
      String value =
          switch (option.value()) {
            case Option.Word(String word) -> word;
            case Option.Text(String text) -> text;
            case null, default -> "";
          };
      if (option.name().equals("schema") && !schema.view().hasSchema(value)) {
        throw new SqlError(
            SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(value));
      }
      if (option.name().equals("version") && !value.equals(extension.version())) {
        throw new SqlError(
                SqlState.INVALID_PARAMETER_VALUE,
                "extension \"%s\" has no version \"%s\"".formatted(create.name(), value))
            .withHint("Version %s is built in.".formatted(extension.version()));
      }
    }
    remark(extension, "skipping");
    return "CREATE EXTENSION";
  }

  private static SqlError missing(String name) {
    return new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED, "extension \"%s\" is not available".formatted(name))
        .withHint(
            Arrays.stream(Extension.values())
                .map(Extension::sqlName)
                .collect(Collectors.joining(", ", "These are built in: ", ".")));
  }

  String drop(ObjectStatement.Drop drop) {
    for (ObjectRef object : drop.objects()) {
      Extension.named(name(object))
          .ifPresentOrElse(
              extension -> remark(extension, "and stays"),
              () -> schema.skipIf(drop.ifExists(), unknown(object)));
    }
    return "DROP EXTENSION";
  }

  String comment(ObjectStatement.Comment comment) {
    ObjectRef target = comment.target();
    remark(
        Extension.named(name(target)).orElseThrow(() -> unknown(target)), "and keeps its comment");
    return "COMMENT";
  }

  private static String name(ObjectRef object) {
    return ((ObjectRef.Named) object).name().last();
  }

  private static SqlError unknown(ObjectRef object) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "extension \"%s\" does not exist".formatted(name(object)));
  }

  private void remark(Extension extension, String consequence) {
    schema.remark("extension \"%s\" is built in, %s".formatted(extension.sqlName(), consequence));
  }
}
