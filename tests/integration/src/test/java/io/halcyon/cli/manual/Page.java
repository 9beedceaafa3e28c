package io.halcyon.cli.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A Markdown file, split into prose and fenced code blocks. Lines are numbered from 1.
///
/// @param name the path from the repository's root
/// @param prose all lines, with those of code blocks left empty
record Page(String name, List<String> prose, List<Block> blocks) {
  private static final Pattern FENCE = Pattern.compile("( *)```(.*)");
  private static final Pattern HEADING = Pattern.compile("#+ +(.*)");

  /// A fenced code block.
  ///
  /// @param info what follows the opening fence, such as `java compile-only`
  /// @param start the line of the opening fence
  record Block(String info, int start, List<String> lines) {
    /// Returns the line of the closing fence.
    int end() {
      return start + lines.size() + 1;
    }

    /// Returns the line in the page of `lines().get(index)`.
    int line(int index) {
      return start + index + 1;
    }

    String text() {
      return String.join("\n", lines);
    }
  }

  static Page read(Path file) {
    try {
      return parse(Repository.ROOT.relativize(file).toString(), Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Page parse(String name, String text) {
    List<String> lines = text.lines().toList();
    List<String> prose = new ArrayList<>(lines);
    List<Block> blocks = new ArrayList<>();
    int index = 0;
    while (index < lines.size()) {
      Matcher fence = FENCE.matcher(lines.get(index));
      if (fence.matches()) {
        int length = lines.subList(index + 1, lines.size()).indexOf(fence.group(1) + "```");
        if (length < 0) {
          throw new AssertionError(
              "%s:%d: the code block is not closed".formatted(name, index + 1));
        }
        List<String> code =
            lines.subList(index + 1, index + 1 + length).stream()
                .map(line -> line.replaceFirst("^" + fence.group(1), ""))
                .toList();
        blocks.add(new Block(fence.group(2).strip(), index + 1, code));
        prose.subList(index, index + length + 2).replaceAll(_ -> "");
        index += length + 1;
      }
      index++;
    }
    return new Page(name, List.copyOf(prose), List.copyOf(blocks));
  }

  List<Block> blocks(String... infos) {
    return blocks.stream().filter(block -> List.of(infos).contains(block.info())).toList();
  }

  /// Returns the code blocks between a heading and the next one, of any level.
  List<Block> blocksUnder(String heading) {
    List<Block> found = new ArrayList<>();
    for (Block block : blocks) {
      prose.subList(0, block.start()).reversed().stream()
          .map(HEADING::matcher)
          .filter(Matcher::matches)
          .findFirst()
          .filter(nearest -> nearest.group(1).equals(heading))
          .ifPresent(_ -> found.add(block));
    }
    return found;
  }

  /// Returns the `text` block that follows a block with no prose in between.
  Optional<Block> outputOf(Block block) {
    return blocks.stream()
        .filter(next -> next.start() > block.end())
        .findFirst()
        .filter(next -> next.info().equals("text"))
        .filter(next -> String.join("", prose.subList(block.end(), next.start())).isBlank());
  }

  /// Returns the anchors that GitHub gives the headings.
  Set<String> anchors() {
    Set<String> anchors = new HashSet<>();
    for (String line : prose) {
      Matcher heading = HEADING.matcher(line);
      if (heading.matches()) {
        String anchor =
            heading
                .group(1)
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
        String unique = anchor;
        for (int repeat = 1; !anchors.add(unique); repeat++) {
          unique = anchor + "-" + repeat;
        }
      }
    }
    return anchors;
  }

  /// Returns a problem's description with its place in front.
  String at(long line, String problem) {
    return name + ":" + line + ": " + problem;
  }
}
