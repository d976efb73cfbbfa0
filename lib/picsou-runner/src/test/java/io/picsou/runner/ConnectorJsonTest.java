package io.picsou.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The accepted forms are those of Kafka's {@code ConnectStandalone}. */
class ConnectorJsonTest {
  private static final Path FILE = Path.of("a.json");

  /** Takes ' for a double quote, and ~ for CR LF. */
  private static Map<String, String> parse(String text) {
    return ConnectorJson.settings(FILE, text.replace('\'', '"').replace("~", "\r\n"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'name':'a','n':1.50,'b':true}",
        "{'name':'a','config':{'n':'1.50','b':'true'}}",
        "{'config':{'name':'a','n':1.50,'b':true},'name':'a','initial_state':'running'}",
        "{'name':'a','config':{'n':1.50,'b':true},'initial_state':null}",
        "{'name':'a','config':{'n':1.50,'b':true},'tasks':[{'task':0}],'type':'sink'}"
      })
  void readsTheFormsOfConnect(String text) {
    assertThat(parse(text)).isEqualTo(Map.of("name", "a", "n", "1.50", "b", "true"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {~'name':'a'~'b':'c'}                      | 3 | invalid JSON
          {~'name':'a',~}                            | 3 | invalid JSON
          {~'name':'a'                               | 2 | invalid JSON
          {~'password':secret}                       | 2 | invalid JSON
          {~'n':NaN}                                 | 2 | invalid JSON
          {~// comment~}                             | 2 | invalid JSON
          {'name':'a',~'name':'b'}                   | 2 | Duplicate
          ``                                         | 1 | one JSON object
          [{'name':'a'}]                             | 1 | one JSON object
          {'name':'a'}~{'name':'b'}                  | 2 | one JSON object
          {~'topics':['a',~'b']}                     | 2 | topics: must be a JSON string
          {'config':{~'topic':null}}                 | 2 | topic: must be a JSON string
          {'name':'a',~'configs':{}}                 | 2 | only the field config
          {'name':'a',~'config':'b'}                 | 2 | config: must be a JSON object
          {~'name':'a','config':{'name':'b'}}        | 2 | 'a' differs from the name 'b'
          {'config':{},~'initial_state':'STOPPED'}   | 2 | initial_state: must be RUNNING
          {'config':{},~'initial_state':'PAUSED'}    | 2 | initial_state: must be RUNNING
          """)
  void namesTheLineOfAProblem(String text, int line, String problem) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageStartingWith("a.json, line " + line + ": ")
        .hasMessageContaining(problem)
        .hasMessageNotContainingAny("secret", "Feature");
  }

  @Test
  void theNameOrTheFirstCharacterSelectsJson(@TempDir Path directory) throws IOException {
    Path json = Files.writeString(directory.resolve("a"), "\uFEFF\r\n{\"name\": \"a\"}\r\n");
    Path properties = Files.writeString(directory.resolve("b"), "name=a\n");
    Path malformed = Files.writeString(directory.resolve("c.json"), "name=a\n");

    assertThat(ConnectorFile.readPropertiesOrJson(json).settings())
        .isEqualTo(ConnectorFile.readPropertiesOrJson(properties).settings())
        .isEqualTo(Map.of("name", "a"));
    assertThatThrownBy(() -> ConnectorFile.readPropertiesOrJson(malformed))
        .hasMessageContaining("line 1: invalid JSON");
  }

  @Provide
  Arbitrary<Map<String, String>> settings() {
    Arbitrary<String> texts = Arbitraries.strings().ofMaxLength(12).map(String::trim);
    return Arbitraries.maps(texts, texts).ofMaxSize(6);
  }

  @Property(seed = "171", tries = 300)
  void readsWhatJacksonWritesAndNoPartOfIt(
      @ForAll("settings") Map<String, String> settings, @ForAll @IntRange(max = 99) int percent)
      throws IOException {
    String text =
        new ObjectMapper()
            .writerWithDefaultPrettyPrinter()
            .writeValueAsString(Map.of("config", settings));
    String part = text.substring(0, text.length() * percent / 100);

    assertThat(ConnectorJson.settings(FILE, text)).isEqualTo(settings);
    assertThatThrownBy(() -> ConnectorJson.settings(FILE, part))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageStartingWith("a.json, line " + part.split("\n", -1).length + ": ");
  }
}
