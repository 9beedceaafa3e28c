package io.halcyon.cli.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files as people and spreadsheets save them give the clean file's pairs, or an error with its
/// line.
class SavedFilesTest {
  private static final KeyColumn BY_ID = new KeyColumn("id", "p/");
  private static final List<String> CLEAN =
      List.of("p/1={\"name\":\"Renée\"}", "p/2={\"name\":\"a, b; c\"}");

  private final List<String> notes = new ArrayList<>();

  private ImportOptions options(long headerLine, long fromLine) {
    return new ImportOptions(null, BY_ID, null, headerLine, fromLine, notes::add);
  }

  private static PairSource open(byte[] file, ImportOptions options) throws IOException {
    return PairSources.open(new TextInput(new ByteArrayInputStream(file)), -1, options);
  }

  private static List<String> read(byte[] file, ImportOptions options) throws IOException {
    List<String> pairs = new ArrayList<>();
    try (PairSource source = open(file, options)) {
      for (Pair pair = source.next(); pair != null; pair = source.next()) {
        pairs.add(new String(pair.key(), UTF_8) + "=" + new String(pair.value(), UTF_8));
      }
    }
    return pairs;
  }

  private List<String> read(String file) throws IOException {
    return read(file.getBytes(UTF_8), options(0, 1));
  }

  private void assertRefused(String file, String message) {
    assertThatThrownBy(() -> read(file))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageStartingWith(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id,name\n1,Renée\n2,\"a, b; c\"",
        "\"name\",\"id\"\n\"Renée\",\"1\"\n\"a, b; c\",\"2\"\n",
        "id;name\n1;Renée\n2;\"a, b; c\"\n",
        "id\tname\n1\tRenée\n2\ta, b; c\n",
        "id|name\n1|Renée\n2|a, b; c\n",
        "sep=:\nid:name\n1:Renée\n2:a, b; c\n",
        "ID ,name\u00a0\n1,Renée\n2,\"a, b; c\"\n",
        "id, name\n1, Renée\n2, \"a, b; c\"\n",
        "id,name,,\n1,Renée,,\n2,\"a, b; c\"\n",
        "\n,\nid,name\n\n1,Renée\n,\n  \n2,\"a, b; c\"\n,\n\n",
        "People, 5\" disks;\n;\nid;name\n1;Renée\n2;\"a, b; c\"\n",
        "\"Two\nlines\"\nid,name\n1,Renée\n2,\"a, b; c\"\n"
      })
  void csvGivesTheCleanResultInEveryEncodingAndWithEveryLineEnd(String file) throws IOException {
    for (String end : List.of("\n", "\r\n", "\r")) {
      String text = file.replace("\n", end);
      assertThat(read(text)).isEqualTo(CLEAN);
      assertThat(read("\uFEFF" + text)).isEqualTo(CLEAN);
      assertThat(read(("\uFEFF" + text).getBytes(UTF_16LE), options(0, 1))).isEqualTo(CLEAN);
    }
  }

  @Test
  void whatIsLeftOutIsSaid() throws IOException {
    read("Report\n\nid, name\n1, Ann\n");
    assertThat(notes).hasSize(2);
    assertThat(notes.getFirst()).contains("the header is line 3", "from line 1");
    assertThat(notes.getLast()).contains("blanks around unquoted values are removed");
  }

  @Test
  void aRowOfTotalsIsPointedOut() throws IOException {
    assertThat(read("id,n\n1,2\nTotal,2\n")).hasSize(2);
    assertThat(notes).singleElement().asString().startsWith("line 3 looks like a row of totals");
  }

  @Test
  void valuesKeepTheirBlanks() throws IOException {
    assertThat(read("id,name\n1, Ann \n")).containsExactly("p/1={\"name\":\" Ann \"}");
  }

  @Test
  void rowsAboveTheHeaderThatMayBeDataNeedTheHeadersLine() throws IOException {
    String file = "Exported,today\nid,name\n1,Ann\n";
    assertThatThrownBy(() -> read(file))
        .hasMessageContaining("line 1:")
        .hasMessageEndingWith("--header-line 2");
    assertThat(read(file.getBytes(UTF_8), options(2, 1))).containsExactly("p/1={\"name\":\"Ann\"}");
  }

  @Test
  void csvThatWouldLoseDataIsRefused() {
    assertRefused("id,name\n1,\"A\r\nnn\"\n\n,Bob\n", "line 5: the key, column \"id\", is empty");
    assertRefused("id,phone,phone\n1,2,3\n", "line 1: more than one column is named \"phone\"");
    assertRefused("Id,ID\n1,2\n", "line 1: more than one column is named \"id\"");
    assertRefused("id,name,\n1,Tools, nails\n", "line 2: column 3 has a value but no name");
    assertRefused("id,name\n1,\"Ann\n2,Bob\n", "line 2: a quoted field does not end");
    assertRefused("id, name\n1, \"Ann\n2, Bob\n", "line 2: a quoted field does not end");
    assertRefused("id:name\n1:Ann\n", "line 1: no column \"id\" in the header [id:name]");
  }

  @Test
  void anInvalidByteEndsTheImportAtItsRecordAndCanBeSkipped() throws IOException {
    byte[] file =
        ("id,name\n" + "1,Ann\n".repeat(6_000) + "2,\"two\nRenée\"\n3,Cy\n").getBytes(ISO_8859_1);
    try (PairSource source = open(file, options(0, 1))) {
      for (int i = 0; i < 6_000; i++) {
        assertThat(source.next()).isNotNull();
      }
      assertThatThrownBy(source::next).hasMessageStartingWith("line 6003: not UTF-8 (0xe9)");
      assertThat(source.line()).isEqualTo(6_002);
    }
    assertThat(read(file, options(0, 6_004))).containsExactly("p/3={\"name\":\"Cy\"}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\uFEFF{\"id\":1,\"n\":1.50}\r\n \r\n\uFEFF{\"id\":\"b\",\"n\":[{}]} ",
        "\uFEFF\n[\n {\"id\": 1,\n  \"n\": 1.50},\n {\"id\":\"b\",\"n\":[ {} ]}\n]\n"
      })
  void jsonIsLinesOrAnArray(String file) throws IOException {
    assertThat(read(file))
        .containsExactly("p/1={\"id\":1,\"n\":1.50}", "p/b={\"id\":\"b\",\"n\":[{}]}");
  }

  @Test
  void jsonThatWouldLoseDataIsRefused() {
    assertRefused("{\"id\":1}\n{\"id\":\"\"}", "line 2: the key, field \"id\", is empty");
    assertRefused("{\"id\":1,\"id\":2}", "line 1: more than one key");
    assertRefused("{\"id\":\"\\ud800\"}", "line 1: an escape is half of a surrogate pair");
    assertRefused("\n[{\"id\":1},\n{\"name\":2}]", "line 3: no field \"id\"");
    assertRefused("[{\"id\":1},\n{\"id\":\n x}]", "line 3: not JSON");
    assertRefused("[{\"id\":1}\n", "line 2: not JSON");
    assertRefused("[{\"id\":1}]\n[]", "line 2: text after the JSON array");
  }
}
