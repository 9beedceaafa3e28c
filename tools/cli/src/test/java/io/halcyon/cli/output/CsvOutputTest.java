package io.halcyon.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CsvOutputTest {
  private final StringWriter text = new StringWriter();

  @Test
  void exactOutputQuotesOnlyWhatItMust() throws IOException {
    CsvOutput csv = CsvOutput.exact(text);
    csv.write(
        Arrays.<@Nullable String>asList(
            "#1", null, "", " a ", "=1+1", "a;\tb", "a,b", "\"", "\r", "\n"));
    csv.write(Arrays.<@Nullable String>asList((String) null));
    assertThat(text.toString())
        .isEqualTo("#1,,\"\", a ,=1+1,a;\tb,\"a,b\",\"\"\"\",\"\r\",\"\n\"\n\n");
  }

  @Test
  void forSpreadsheetsFormulasAreTextAndNumbersStayNumbers() throws IOException {
    CsvOutput csv = CsvOutput.forSpreadsheets(text);
    csv.write(List.of("=1+1", "+A1", "-1-1", "@SUM(A1)", " =1", "\t1", "=a,\"b\"", "a;=1"));
    csv.write(List.of("-5", "+1.5e-3", "a=b", "é"));
    assertThat(text.toString())
        .isEqualTo(
            "\uFEFF'=1+1,'+A1,'-1-1,'@SUM(A1),' =1,\"'\t1\",\"'=a,\"\"b\"\"\",\"a;=1\"\n"
                + "-5,+1.5e-3,a=b,é\n");
  }
}
