package io.picsou.connect.sink.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.replication.records.DrainReport.State;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PartitionEndTest {
  /** A consumer whose responses can arrive long after the broker has made them. */
  private static final class Reader {
    final PartitionEnd proof = new PartitionEnd();
    long end = 3;
    long position = end;
    double lag;
    long fetchOffset = -1;
    long endAtFetch;

    void fetch() {
      if (fetchOffset < 0) {
        fetchOffset = position;
        endAtFetch = end;
      }
    }

    /** Like Kafka's consumer, it discards a response for another position. */
    void pollOneRecord() {
      if (fetchOffset == position && position < endAtFetch) {
        proof.onRecord(position++);
        lag = (double) (endAtFetch - position);
        fetchOffset = position;
      } else {
        fetchOffset = -1;
      }
    }

    boolean hasProof() {
      proof.nextSeek().ifPresent(offset -> position = offset);
      return proof.state(lag, (double) position) == State.END;
    }
  }

  @Test
  void aProofCoversAllRecordsBeforeItsBeginningAndComesOnceTheBrokerAnswers() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      Reader reader = new Reader();
      reader.proof.onPosition(reader.position);
      long required = reader.end;
      for (int step = 0; step < 100; step++) {
        switch (random.nextInt(12)) {
          case 0 -> reader.end++;
          case 1 -> {
            reader.proof.begin();
            required = reader.end;
          }
          case 2 -> {
            reader.proof.onSeek();
            reader.position = Math.max(0, reader.position - 1);
          }
          case 3, 4, 5 -> reader.fetch();
          default -> reader.pollOneRecord();
        }
        if (reader.hasProof()) {
          assertThat(reader.position).as("seed %d", seed).isGreaterThanOrEqualTo(required);
        }
      }
      for (int step = 0; step < 100 && !reader.hasProof(); step++) {
        reader.fetch();
        reader.pollOneRecord();
      }
      assertThat(reader.hasProof()).as("seed %d", seed).isTrue();
    }
  }

  @Test
  void anExpiredRecordProvesNothing() {
    PartitionEnd proof = new PartitionEnd();
    proof.onRecord(7);
    assertThat(proof.nextSeek()).hasValue(7);
    assertThat(proof.state(0, 0)).isEqualTo(State.EMPTY);

    proof.onRecord(8);
    assertThat(proof.state(0, 1)).isEqualTo(State.READING);
    assertThat(proof.nextSeek()).hasValue(8);
  }

  @Test
  void aMissingMetricIsReportedOnlyAfterAFetch() {
    PartitionEnd proof = new PartitionEnd();
    proof.onPosition(8);
    assertThat(proof.state(Double.NaN, Double.NaN)).isEqualTo(State.READING);

    proof.onRecord(proof.nextSeek().orElseThrow());
    assertThat(proof.state(Double.NaN, Double.NaN)).isEqualTo(State.UNMEASURED);
  }
}
