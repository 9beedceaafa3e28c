package io.halcyon.router.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.settings.Settings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupParametersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -c timezone=Asia/Tokyo                 | timezone         | UTC    | TimeZone         | UTC
          -c timezone=Asia/Tokyo                 | TimeZone         | UTC    | TimeZone         | UTC
          -c TimeZone=Asia/Tokyo                 | timezone         | UTC    | TimeZone         | UTC
          --application-name=first               | application_name | named  | application_name | named
          -c datestyle=ISO,DMY                   | DateStyle        | ISO    | DateStyle        | ISO, DMY
          -c datestyle=ISO,DMY                   | DateStyle        | YMD    | DateStyle        | ISO, YMD
          -c search_path=a                       | application_name | named  | search_path      | a
          -c search_path=a -c SEARCH_PATH=b      | application_name | named  | search_path      | b
          -c SEARCH_PATH=a -c search_path=b      | application_name | named  | search_path      | b
          """)
  void namedParametersAreAppliedAfterOptions(
      String options, String name, String value, String shown, String expected) {
    var asked = new StartupParameters(Map.of("user", "ann", "options", options, name, value));

    assertThat(new Settings("ann", asked.settings()).get(shown)).isEqualTo(expected);
  }
}
