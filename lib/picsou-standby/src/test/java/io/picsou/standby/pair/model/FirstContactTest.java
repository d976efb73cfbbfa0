package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class FirstContactTest {

  @Test
  void silentAddressesDoNotHideOneThatAnswers() throws InterruptedException {
    CountDownLatch allAsked = new CountDownLatch(3);
    CountDownLatch end = new CountDownLatch(1);
    FirstContact.Probe<String> probe =
        address -> {
          allAsked.countDown();
          (address.equals("up") ? allAsked : end).await();
          return "";
        };
    try {
      FirstContact.Answers<String> contact =
          new FirstContact(Duration.ZERO)
              .ask(List.of("one", "two", "up"), probe, /* isNeeded= */ false, () -> Duration.ZERO);

      assertThat(contact.firstAnswering()).contains("up");
      assertThat(contact.failures())
          .isEqualTo(Map.of("one", "one: no response", "two", "two: no response"));
    } finally {
      end.countDown();
    }
  }

  @Test
  void keepsTheReasonOfEachFailure() throws InterruptedException {
    FirstContact.Answers<String> contact =
        new FirstContact(Duration.ZERO)
            .ask(
                List.of("a", "b"),
                address -> "refused by " + address,
                /* isNeeded= */ true,
                () -> Duration.ofDays(1_000));

    assertThat(contact.firstAnswering()).isEmpty();
    assertThat(contact.failures().values()).containsExactly("refused by a", "refused by b");
  }
}
