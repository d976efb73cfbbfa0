package io.picsou.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.cli.Picsou;
import io.picsou.etcd.client.EtcdCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs {@code picsou connect}, and stops or moves the clients when its output says so. */
public final class Operator {
  private static final Pattern STOP = Pattern.compile("Stop all clients of (\\w) now");
  private static final Pattern GO = Pattern.compile("Clients may write to (\\w) now");

  /** Ends a command wherever it is, because no command catches an error. */
  private static final class Interruption extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final Path pair;
  private final MovingClients clients;
  private final Map<String, EtcdCluster> sides;
  private Consumer<String> listener = line -> {};
  private boolean movesClients = true;

  /**
   * @param pair the file that describes both sides
   * @param sides by their names in it
   */
  public Operator(Path pair, MovingClients clients, Map<String, EtcdCluster> sides) {
    this.pair = pair;
    this.clients = clients;
    this.sides = sides;
  }

  /**
   * Runs a command.
   *
   * @return what it printed
   */
  public String connect(int exitCode, String command, String... more) {
    List<String> all = new ArrayList<>(List.of("connect", command, pair.toString()));
    all.addAll(List.of(more));
    if (!List.of("check", "stop", "status", "verify").contains(command)) {
      all.add("--rescue-dir=" + pair.getParent());
    }
    Output output = new Output();
    PrintWriter writer = new PrintWriter(output, true);
    int actual =
        Picsou.commandLine().setOut(writer).setErr(writer).execute(all.toArray(String[]::new));
    assertThat(actual).as("%s%n%s", all, output).isEqualTo(exitCode);
    return output.toString();
  }

  /** Passes the output of later commands to a listener, on the thread that prints it. */
  void listen(Consumer<String> next) {
    listener = next;
  }

  /** Leaves the clients stopped after later promotions. */
  void stopMovingClients() {
    movesClients = false;
  }

  /** Runs a planned switch until it prints a text. */
  void switchUntil(String to, String text) {
    runUntil(text, "failover", to);
  }

  /** Runs a command until it prints a text. */
  void runUntil(String text, String command, String... more) {
    Consumer<String> before = listener;
    listener =
        before.andThen(line -> {
          if (line.contains(text)) {
            listener = before;
            throw new Interruption();
          }
        });
    assertThatThrownBy(() -> connect(0, command, more)).isInstanceOf(Interruption.class);
  }

  /** Reads each line as soon as it is there. */
  private final class Output extends StringWriter {
    private int read;

    @Override
    public void flush() {
      String news = getBuffer().substring(read);
      read += news.length();
      if (STOP.matcher(news).find()) {
        clients.stop();
      }
      Matcher go = GO.matcher(news);
      if (go.find() && movesClients) {
        clients.writeTo(sides.get(go.group(1)));
      }
      listener.accept(news);
    }
  }
}
