package io.halcyon.router.feed.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeedDirectoryTest {
  private static final String FOLLOWS = "{\"tables\":[\"t\"]}";

  @TempDir Path directory;

  private static String line(String text) {
    return "{\"line\":\"" + text + "\"}";
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith("changes"))
          .sorted()
          .toList();
    }
  }

  @Test
  void whatWasNotAnnouncedIsWrittenAgain() throws IOException {
    try (FeedDirectory feed = FeedDirectory.open(directory, FOLLOWS)) {
      assertThat(feed.position()).isEmpty();
      feed.write(line("a"));
      feed.advance("1");
      feed.write(line("b"));
      assertThat(files()).containsExactly("changes-00000001.jsonl", "changes-00000002.jsonl.part");
    }
    try (FeedDirectory feed = FeedDirectory.open(directory, FOLLOWS)) {
      assertThat(feed.position()).isEqualTo("1");
      assertThat(files()).containsExactly("changes-00000001.jsonl");
      feed.advance("2");
      assertThat(files()).hasSize(1);
      feed.write(line("b"));
      feed.advance("3");
      assertThat(files()).containsExactly("changes-00000001.jsonl", "changes-00000002.jsonl");
      assertThat(directory.resolve("changes-00000002.jsonl")).hasContent("{\"line\":\"b\"}");
    }
  }

  @Test
  void whatWasAnnouncedIsGivenItsNameByTheNextProcess() throws IOException {
    Path announced = directory.resolve("changes-00000001.jsonl");
    try (FeedDirectory feed = FeedDirectory.open(directory, FOLLOWS)) {
      feed.write(line("a"));
      feed.advance("1");
    }
    // As if the process had ended between the two steps.
    Files.move(announced, directory.resolve("changes-00000001.jsonl.part"));
    try (FeedDirectory feed = FeedDirectory.open(directory, FOLLOWS)) {
      assertThat(feed.position()).isEqualTo("1");
      assertThat(announced).hasContent("{\"line\":\"a\"}");
    }
  }

  @Test
  void aDirectoryKeepsOneFeedOfOneProcess() throws IOException {
    try (FeedDirectory feed = FeedDirectory.open(directory, FOLLOWS)) {
      feed.advance("1");
      assertThatThrownBy(() -> FeedDirectory.open(directory, FOLLOWS))
          .hasMessageStartingWith("another process writes");
    }
    assertThatThrownBy(() -> FeedDirectory.open(directory, "{\"tables\":[\"u\"]}"))
        .hasMessageContaining("holds another feed")
        .hasMessageNotContaining("\"t\"");
  }
}
