package io.halcyon.rpc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The declarations of a .proto file with their comments, which compiled descriptors lack. The
/// parser needs one declaration on each line, and fails on any line that it does not understand.
///
/// @param blocks in the order of the source, with nested types after their parents
record ProtoFile(String comment, List<Block> blocks) {
  private static final Pattern IGNORED = Pattern.compile("(package|import|option) .*;");
  private static final Pattern BLOCK =
      Pattern.compile("(service|message|enum|oneof) (\\w+) \\{(})?");
  private static final Pattern METHOD =
      Pattern.compile("rpc (\\w+)\\(([\\w. ]+)\\) returns \\(([\\w. ]+)\\);");
  private static final Pattern FIELD = Pattern.compile("(?:([\\w.<>, ]+) )?(\\w+) = (\\d+);");

  /// A service, message or enum.
  ///
  /// @param kind the keyword that declares it
  /// @param name with the names of the enclosing messages, such as `Write.Put`
  record Block(String kind, String name, String comment, List<Member> members) {}

  sealed interface Member {}

  /// @param request the type, after `stream` if it is streamed; likewise `response`
  record Method(String name, String request, String response, String comment) implements Member {}

  /// A field of a message, or a value of an enum.
  ///
  /// @param type with its label, such as `repeated bytes`; empty for a value of an enum
  record Field(String type, String name, int number, String comment) implements Member {}

  record Oneof(String name, String comment, List<Member> fields) implements Member {}

  static ProtoFile parse(List<String> lines) {
    String fileComment = "";
    String comment = "";
    List<Block> blocks = new ArrayList<>();
    Deque<Block> open = new ArrayDeque<>();
    for (String line : lines.stream().map(String::strip).toList()) {
      if (line.startsWith("//")) {
        comment = (comment + " " + line.substring(2).strip()).strip();
        continue;
      }
      Matcher block = BLOCK.matcher(line);
      if (block.matches()) {
        Block opened = open(block.group(1), block.group(2), comment, open, blocks);
        if (block.group(3) == null) {
          open.push(opened);
        }
      } else if (line.startsWith("syntax")) {
        fileComment = comment;
      } else if (line.equals("}")) {
        open.pop();
      } else if (!line.isEmpty() && !IGNORED.matcher(line).matches()) {
        Member member = member(line, comment);
        open.element().members().add(member);
      }
      comment = "";
    }
    return new ProtoFile(fileComment, List.copyOf(blocks));
  }

  private static Block open(
      String kind, String name, String comment, Deque<Block> open, List<Block> blocks) {
    String qualified = open.isEmpty() ? name : open.element().name() + "." + name;
    Block block = new Block(kind, qualified, comment, new ArrayList<>());
    if (kind.equals("oneof")) {
      open.element().members().add(new Oneof(name, comment, block.members()));
    } else {
      blocks.add(block);
    }
    return block;
  }

  private static Member member(String line, String comment) {
    Matcher method = METHOD.matcher(line);
    if (method.matches()) {
      return new Method(method.group(1), method.group(2), method.group(3), comment);
    }
    Matcher field = FIELD.matcher(line);
    if (field.matches()) {
      String type = field.group(1) == null ? "" : field.group(1);
      return new Field(type, field.group(2), Integer.parseInt(field.group(3)), comment);
    }
    throw new IllegalArgumentException("not a declaration that this parser knows: " + line);
  }
}
