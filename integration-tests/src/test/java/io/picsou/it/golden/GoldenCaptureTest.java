package io.picsou.it.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.connect.source.capture.CaptureConfig;
import io.picsou.connect.source.capture.KeyDigests;
import io.picsou.connect.source.capture.PrefixList;
import io.picsou.connect.source.capture.StartPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The settings that a capture records with its offsets. */
class GoldenCaptureTest {
  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_2_0)
  void recordedSettingsAreReadAndWrittenAlike(Path release) throws IOException {
    List<StoredRecord> stored = StoredRecord.read(release.resolve("capture-settings.jsonl"));
    Map<String, String> settings = Samples.capture("localhost:1");

    assertThat(PrefixList.content(plan(settings, stored)))
        .containsEntry("settings", stored.get(0).offset().get("settings"));
    settings.put("transforms", "after,drop,site");
    settings.put("transforms.drop.type", "org.apache.kafka.connect.transforms.DropHeaders");
    assertThat(plan(settings, stored).starts().get(0).position().snapshot()).isNull();
    settings.put("transforms.after.field", "before");
    assertThatThrownBy(() -> plan(settings, stored)).hasMessageContaining("transforms has changed");
  }

  @ParameterizedTest
  @MethodSource(Golden.SINCE_1_3_0)
  void digestsAndEffectsAreReadAndWrittenAlike(Path release) throws IOException {
    List<StoredRecord> stored = StoredRecord.read(release.resolve("capture-digests.jsonl"));
    Map<String, Object> list =
        stored.stream()
            .map(StoredRecord::offset)
            .filter(each -> each.containsKey("digests"))
            .findFirst()
            .orElseThrow();
    Map<String, Object> content =
        new HashMap<>(PrefixList.content(plan(Samples.capture("localhost:1"), stored)));
    content.put("revision", list.get("revision"));
    List<SourceRecord> polled =
        new ArrayList<>(
            List.of(new SourceRecord(PrefixList.PARTITION, content, "heartbeats", null, null)));

    new KeyDigests(list).addTo(polled, List.of());

    assertThat(polled.get(0).sourceOffset()).isEqualTo(list);
  }

  private static StartPlan plan(Map<String, String> settings, List<StoredRecord> stored) {
    Map<Object, Map<String, Object>> all = new HashMap<>();
    stored.forEach(each -> all.put(each.partition(), each.offset()));
    return StartPlan.of(
        CaptureConfig.of(settings),
        new OffsetStorageReader() {
          @Override
          public <T> Map<String, Object> offset(Map<String, T> partition) {
            return all.get(partition);
          }

          @Override
          public <T> Map<Map<String, T>, Map<String, Object>> offsets(
              Collection<Map<String, T>> partitions) {
            return partitions.stream()
                .filter(all::containsKey)
                .collect(Collectors.toMap(each -> each, all::get));
          }
        });
  }
}
