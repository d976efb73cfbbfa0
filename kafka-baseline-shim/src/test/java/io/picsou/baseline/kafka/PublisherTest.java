package io.picsou.baseline.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import io.picsou.log.GeneratorReader;
import io.picsou.rsm.CommittedLogReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

class PublisherTest {
  private final MockProducer<byte[], byte[]> producer =
      new MockProducer<>(false, new ByteArraySerializer(), new ByteArraySerializer());

  private Publisher publisher(long after, int maxBytes) {
    ProducerSettings settings =
        ProducerSettings.of(
            Map.of("bootstrap.servers", "h:1", "topic", "t", "replicas", "4", "replica", "1"));
    return new Publisher(
        producer,
        GeneratorReader.open(50, after, 20),
        settings.common(),
        Map.of(1, after),
        maxBytes);
  }

  private void publishAll(Publisher publisher) throws InterruptedException {
    while (publisher.step(Duration.ZERO)) {
      // On to the end of the log.
    }
  }

  @Test
  void publishesItsShareAsItIsEncoded() throws InterruptedException {
    publishAll(publisher(0, 1000));
    assertThat(producer.history())
        .extracting(PublisherTest::sequence)
        .containsExactly(2L, 6L, 10L, 14L, 18L);
    assertThat(producer.history()).allSatisfy(r -> assertThat(r.partition()).isEqualTo(1));
    assertThat(producer.history().get(0).value())
        .isEqualTo(EntryCodec.encode(GeneratorReader.entry(2, 50)));
  }

  @Test
  void resumesAfterTheLastPublishedEntry() throws InterruptedException {
    publishAll(publisher(10, 1000));
    assertThat(producer.history()).extracting(PublisherTest::sequence).containsExactly(14L, 18L);
  }

  @Test
  void eachOfSeveralPartitionsResumesAfterItsOwnLastEntry() throws InterruptedException {
    CommonSettings settings =
        ProducerSettings.of(
                Map.of(
                    "bootstrap.servers",
                    "h:1",
                    "replicas",
                    "2",
                    "partitions.per.replica",
                    "2",
                    "replica",
                    "1"))
            .common();
    assertThat(settings.partitionsOf(1)).map(TopicPartition::partition).containsExactly(2, 3);

    publishAll(
        new Publisher(
            producer, GeneratorReader.open(50, 3, 16), settings, Map.of(2, 3L, 3, 12L), 1000));

    assertThat(producer.history())
        .map(record -> sequence(record) + " in " + record.partition())
        .containsExactly("7 in 2", "11 in 2", "15 in 2", "16 in 3");
  }

  @Test
  void countsWhatIsAcknowledged() throws InterruptedException {
    Publisher publisher = publisher(0, 1000);
    publishAll(publisher);
    assertThat(publisher.acknowledgedAll()).isFalse();
    producer.completeNext();
    producer.completeNext();
    assertThat(publisher.counters().acked()).isEqualTo(6);
    while (producer.completeNext()) {
      // All of them.
    }
    assertThat(publisher.acknowledgedAll()).isTrue();
    assertThat(publisher.counters().ackedBytes()).isEqualTo(5 * 74);
  }

  @Test
  void refusesAnEntryThatTheTopicDoesNotTake() {
    assertThatThrownBy(() -> publishAll(publisher(0, 70)))
        .isInstanceOf(ShimException.class)
        .hasMessageContaining("entry 2 has 74 bytes")
        .hasMessageContaining("max.message.bytes");
    assertThat(producer.history()).isEmpty();
  }

  /** Entries after a failed one must not reach the topic. */
  @Test
  void endsWithTheFirstEntryThatFails() throws InterruptedException {
    Publisher publisher = publisher(0, 1000);
    publishAll(publisher);
    producer.errorNext(new RecordTooLargeException("too large"));
    assertThat(producer.closed()).isTrue();
    assertThatThrownBy(() -> publisher.step(Duration.ZERO))
        .isInstanceOf(ShimException.class)
        .hasMessageContaining("entry 2 was not taken by t-1");
  }

  private static long sequence(ProducerRecord<byte[], byte[]> record) {
    return EntryCodec.sequenceAt(ByteBuffer.wrap(record.value()), 0);
  }

  @Test
  void anAcknowledgedHeartbeatDoesNotStandInForAChange() throws InterruptedException {
    List<Callback> callbacks = new ArrayList<>();
    MockProducer<byte[], byte[]> unordered =
        new MockProducer<>() {
          @Override
          public synchronized Future<RecordMetadata> send(
              ProducerRecord<byte[], byte[]> record, Callback callback) {
            callbacks.add(callback);
            return new CompletableFuture<>();
          }
        };
    byte[] snapshotChunk = {2};
    byte[] heartbeat = {1};
    Iterator<Entry> entries =
        List.of(Entry.of(1, snapshotChunk), Entry.of(2, heartbeat), Entry.of(3, heartbeat))
            .iterator();
    CommittedLogReader reader =
        new CommittedLogReader() {
          @Override
          public Frame read(int maxBytes, Duration timeout) {
            return entries.hasNext() ? Frame.of(List.of(entries.next())) : null;
          }

          @Override
          public void close() {}
        };
    CommonSettings settings =
        ProducerSettings.of(
                Map.of(
                    "bootstrap.servers",
                    "h:1",
                    "topic",
                    "t",
                    "replicas",
                    "1",
                    "replica",
                    "0",
                    "partitions.per.replica",
                    "2"))
            .common();
    Publisher publisher = new Publisher(unordered, reader, settings, Map.of(0, 0L, 1, 0L), 1000);
    publishAll(publisher);

    callbacks.get(1).onCompletion(null, null);
    assertThat(publisher.drained()).isFalse();
    callbacks.get(0).onCompletion(null, null);
    assertThat(publisher.drained()).isTrue();
  }
}
