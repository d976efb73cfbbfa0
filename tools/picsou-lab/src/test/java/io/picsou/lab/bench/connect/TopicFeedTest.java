package io.picsou.lab.bench.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Frame;
import io.picsou.lab.bench.workload.Payloads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

class TopicFeedTest {
  private static final int ENTRIES = 5;

  /** A broker that refuses the second record, and takes all others. */
  private static final class Refusing extends MockProducer<byte[], byte[]> {
    private int records;

    Refusing() {
      super(false, null, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public synchronized Future<RecordMetadata> send(
        ProducerRecord<byte[], byte[]> record, Callback callback) {
      Future<RecordMetadata> answer = super.send(record, callback);
      if (++records == 2) {
        errorNext(new TimeoutException("expired"));
      } else {
        completeNext();
      }
      return answer;
    }
  }

  @Test
  void aRejectedRecordIsAnErrorEvenIfTheLastOneArrived() {
    try (TopicFeed feed =
        new TopicFeed(Replicator.PICSOU, new Refusing(), "topic", 1, Payloads.random(10))) {
      assertThatThrownBy(() -> feed.send(ENTRIES))
          .isInstanceOf(IOException.class)
          .hasMessage("topic topic could not be filled")
          .hasRootCauseMessage("expired");
    }
  }

  @Test
  void sendsTheRequestedNumberOfEntries() throws IOException {
    MockProducer<byte[], byte[]> broker =
        new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());
    try (TopicFeed feed =
        new TopicFeed(Replicator.PICSOU, broker, "topic", 1, Payloads.random(10))) {
      feed.send(ENTRIES);
    }
    assertThat(broker.history()).hasSize(ENTRIES);
  }

  @Test
  void aPackedTopicHasAllEntriesInFewRecords() throws IOException {
    MockProducer<byte[], byte[]> broker =
        new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());
    try (TopicFeed feed =
        new TopicFeed(Replicator.MIRRORMAKER_PACKED, broker, "topic", 1, Payloads.random(1_000))) {
      feed.send(1_200);
    }

    assertThat(broker.history())
        .map(record -> Frame.verified(ByteBuffer.wrap(record.value())).last())
        .containsExactly(500L, 1_000L, 1_200L);
  }

  @Test
  void mirrorMakersPartitionsGetConsecutiveEntriesWithoutHeaders() throws IOException {
    MockProducer<byte[], byte[]> broker =
        new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());
    Payloads history = Payloads.kubernetes();
    try (TopicFeed feed =
        new TopicFeed(Replicator.MIRRORMAKER_UNORDERED, broker, "topic", 3, history)) {
      feed.send(6);
    }

    assertThat(broker.history()).map(ProducerRecord::partition).containsExactly(0, 0, 1, 1, 2, 2);
    assertThat(broker.history().get(5).value()).isEqualTo(history.of(6));
    assertThat(broker.history()).allSatisfy(record -> assertThat(record.headers()).isEmpty());
  }

  @Test
  void theHistoryIsCompressedInLargeBatchesOrWithTheGivenLinger() {
    Topology topology = new Topology(3, 1, 0, 60, 1);

    assertThat(TopicFeed.settings(topology, "a:9092", new Load(Payloads.kubernetes(), 10, 0, 5)))
        .containsEntry("compression.type", "zstd")
        .containsEntry("batch.size", 4 << 20)
        .containsEntry("linger.ms", 1_000);
    assertThat(TopicFeed.settings(topology, "a:9092", new Load(Payloads.kubernetes(), 10, 100, 5)))
        .containsEntry("compression.type", "zstd")
        .containsEntry("linger.ms", 5);
  }

  @Test
  void everyPartitionGetsTheWholeLog() throws IOException {
    MockProducer<byte[], byte[]> broker =
        new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());
    try (TopicFeed feed =
        new TopicFeed(Replicator.PICSOU, broker, "topic", 2, Payloads.random(10))) {
      feed.send(2);
    }

    assertThat(broker.history())
        .map(record ->
            record.partition()
                + ":"
                + new String(record.headers().lastHeader("picsou.seq").value(), UTF_8))
        .containsExactly("0:1", "1:1", "0:2", "1:2");
  }
}
