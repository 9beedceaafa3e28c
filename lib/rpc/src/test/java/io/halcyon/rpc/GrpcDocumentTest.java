package io.halcyon.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.GeneratedFile;
import io.halcyon.core.testing.Modules;
import io.halcyon.rpc.ProtoFile.Block;
import io.halcyon.rpc.ProtoFile.Field;
import io.halcyon.rpc.ProtoFile.Member;
import io.halcyon.rpc.ProtoFile.Method;
import io.halcyon.rpc.ProtoFile.Oneof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Generates docs/reference/grpc.md from the public .proto files.
class GrpcDocumentTest {
  private static final String DIRECTORY = "proto/src/main/proto/halcyon/v1";

  /// The files in the order of the page, the most used first.
  private static final List<String> FILES =
      Stream.of("kv transactions sql leases feeds errors admin cluster backup history".split(" "))
          .map(name -> name + ".proto")
          .toList();

  private static final String HEAD =
      """
      # gRPC reference

      The services and messages of the package `halcyon.v1`, from its [.proto files](../../%s).
      [Key-value and gRPC API](../develop/key-value.md) shows how to call them, and
      [Errors and retries](../develop/errors-and-retries.md) what to do when a call fails. A message without a link
      has no fields.

      | File | Services |
      |---|---|
      """
          .formatted(DIRECTORY);

  private static final Pattern TYPE_NAME = Pattern.compile("\\b[A-Z][\\w.]*");

  private final Map<String, Block> blocksByName = new HashMap<>();
  private final StringBuilder page = new StringBuilder(HEAD);

  @Test
  void theReferenceIsFresh() throws IOException {
    Path directory = Modules.root().resolve(DIRECTORY);
    assertThat(directory.toFile().list()).containsExactlyInAnyOrderElementsOf(FILES);
    Map<String, ProtoFile> files = new LinkedHashMap<>();
    for (String name : FILES) {
      files.put(name, ProtoFile.parse(Files.readAllLines(directory.resolve(name))));
    }
    files.values().forEach(file -> file.blocks().forEach(b -> blocksByName.put(b.name(), b)));
    assertThat(blocksByName.keySet().stream().map(GrpcDocumentTest::anchor))
        .doesNotHaveDuplicates();

    files.forEach(this::addIndexRow);
    files.forEach(this::addFile);

    GeneratedFile.assertFreshReference("grpc.md", getClass(), page.toString());
  }

  @Test
  void aDeclarationThatTheParserDoesNotKnowIsNotLeftOut() {
    assertThatThrownBy(() -> ProtoFile.parse(List.of("message A {", "int32 a = 1 [x = 2];", "}")))
        .hasMessageContaining("int32 a = 1 [x = 2];");
  }

  private void addIndexRow(String name, ProtoFile file) {
    String services =
        file.blocks().stream()
            .filter(block -> block.kind().equals("service"))
            .map(service -> link(service.name()))
            .collect(Collectors.joining(", "));
    addRow(link(name), services);
  }

  private void addFile(String name, ProtoFile file) {
    page.append("\n## ").append(name).append('\n');
    addParagraph(file.comment());
    file.blocks().stream().filter(GrpcDocumentTest::hasSection).forEach(this::addBlock);
  }

  private static boolean hasSection(Block block) {
    return !block.members().isEmpty() || !block.comment().isEmpty();
  }

  private void addBlock(Block block) {
    page.append("\n### ").append(block.name()).append('\n');
    addParagraph(block.comment());
    if (!block.members().isEmpty()) {
      page.append(
          switch (block.kind()) {
            case "service" ->
                "\n| Method | Request | Response | Description |\n|---|---|---|---|\n";
            case "enum" -> "\n| Value | Description |\n|---|---|\n";
            default -> "\n| Field | Type | Description |\n|---|---|---|\n";
          });
      block.members().forEach(member -> addMember(block.name(), member, ""));
    }
  }

  private void addMember(String scope, Member member, String indent) {
    switch (member) {
      case Method(String name, String request, String response, String comment) ->
          addRow("`" + name + "`", type(scope, request), type(scope, response), text(comment));
      case Field(String type, String name, int number, String comment) when type.isEmpty() ->
          addRow("`%s` = %d".formatted(name, number), text(comment));
      case Field(String type, String name, int number, String comment) ->
          addRow("%s`%s` = %d".formatted(indent, name, number), type(scope, type), text(comment));
      case Oneof(String name, String comment, List<Member> fields) -> {
        addRow("`" + name + "`", "oneof", text(comment));
        fields.forEach(field -> addMember(scope, field, "↳ "));
      }
    }
  }

  /// Links the messages and enums in a type.
  private String type(String scope, String type) {
    return TYPE_NAME
        .matcher(type.replace("<", "&lt;"))
        .replaceAll(name -> {
          Block block = resolve(scope, name.group());
          return hasSection(block) ? link(block.name()) : block.name();
        });
  }

  /// Finds a type as protoc does, in the innermost scope first.
  private Block resolve(String scope, String name) {
    Block found = blocksByName.get(scope.isEmpty() ? name : scope + "." + name);
    if (found != null) {
      return found;
    }
    assertThat(scope).as("a scope that declares %s", name).isNotEmpty();
    return resolve(scope.substring(0, Math.max(0, scope.lastIndexOf('.'))), name);
  }

  private static String text(String comment) {
    return comment
        .replace("|", "\\|")
        .replaceAll(" +", " ")
        .replaceAll("docs/([\\w/-]+\\.md)", "[$1](../$1)");
  }

  private static String link(String heading) {
    return "[%s](#%s)".formatted(heading, anchor(heading));
  }

  private static String anchor(String heading) {
    return heading.replace(".", "").toLowerCase(Locale.ROOT);
  }

  private void addParagraph(String comment) {
    if (!comment.isEmpty()) {
      page.append('\n').append(text(comment)).append('\n');
    }
  }

  private void addRow(String... cells) {
    page.append(("| " + String.join(" | ", cells) + " |\n").replace("|  |", "| |"));
  }
}
