package io.picsou.lab.bench.replica;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The main loop of a process that hosts benchmark replicas. It reads one command per line from
 * standard input. Each response is one line with {@link #ANSWER} followed by JSON.
 *
 * <pre>
 *   open PLAN       opens the replicas of a HostPlan in JSON
 *   connected       responds with whether all senders have reached their receivers
 *   start NANOS     starts the replicas; the run began at NANOS
 *   sample          responds with the progress of all replicas, as a HostSample
 *   pause           makes the senders stop reading
 *   finish LAST…    lets the senders of links 0 and 1 continue up to these sequences
 *   stop NAME       closes the replica with this name, if this process has it
 *   report          responds with a ReplicaReport for each replica
 * </pre>
 *
 * <p>The process exits when its standard input is closed, and therefore with its parent.
 */
public final class ReplicaHost {
  /** The response to a command without a result. The error is null on success. */
  public record Done(String error) {
    static final Done OK = new Done(null);
  }

  /** The prefix of a response, which sets it apart from anything that the JVM prints. */
  public static final String ANSWER = "answer ";

  /** The command that opens replicas. Their plan follows as JSON. */
  public static final String OPEN = "open ";

  private static final ObjectMapper JSON = JsonMapper.builder().build();

  private final Opener opener;
  private final List<RolePlan> roles = new ArrayList<>();
  private final List<BenchReplica> replicas = new ArrayList<>();
  private final CompilerMeter compilers = new CompilerMeter(ProcessHandle.current().pid());

  /** Creates the replica for a role. */
  interface Opener {
    BenchReplica open(RolePlan role);
  }

  private ReplicaHost(Opener opener) {
    this.opener = opener;
  }

  /**
   * Does the same as {@code picsou bench replica}, and ignores its arguments. Setting up the parser
   * of all commands would cost each process about a second.
   */
  public static void main(String[] arguments) throws IOException {
    serve(System.in, System.out);
    System.exit(0);
  }

  /** Executes commands until the input is closed. */
  public static void serve(InputStream input, PrintStream output) throws IOException {
    serve(input, output, role -> role.kind().open(role));
  }

  static void serve(InputStream input, PrintStream output, Opener opener) throws IOException {
    BufferedReader in = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
    ReplicaHost host = new ReplicaHost(opener);
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String command = line;
        answer(output, () -> host.run(command));
      }
    } finally {
      host.close();
    }
  }

  private interface Answer {
    Object get() throws IOException;
  }

  private static void answer(PrintStream output, Answer answer) throws IOException {
    Object result;
    try {
      result = answer.get();
    } catch (IOException | RuntimeException e) {
      result = new Done(describe(e));
      e.printStackTrace();
    }
    output.println(ANSWER + JSON.writeValueAsString(result));
    output.flush();
  }

  private static String describe(Throwable failure) {
    String text = failure.toString();
    return failure.getCause() == null ? text : text + ": " + describe(failure.getCause());
  }

  private void close() {
    replicas.forEach(BenchReplica::close);
  }

  private Object open(String plan) throws IOException {
    for (RolePlan role : JSON.readValue(plan, HostPlan.class).roles()) {
      replicas.add(opener.open(role));
      roles.add(role);
    }
    return Done.OK;
  }

  private Object run(String command) throws IOException {
    if (command.startsWith(OPEN)) {
      return open(command.substring(OPEN.length()));
    }
    String[] words = command.split(" ");
    return switch (words[0]) {
      case "connected" -> replicas.stream().allMatch(BenchReplica::isConnected);
      case "sample" -> sample();
      case "report" -> replicas.stream().map(BenchReplica::report).toList();
      case "start" -> {
        replicas.forEach(replica -> replica.start(Long.parseLong(words[1])));
        yield Done.OK;
      }
      case "pause" -> {
        replicas.forEach(BenchReplica::pause);
        yield Done.OK;
      }
      case "finish" -> {
        for (int i = 0; i < replicas.size(); i++) {
          replicas.get(i).finish(Long.parseLong(words[1 + roles.get(i).link()]));
        }
        yield Done.OK;
      }
      case "stop" -> {
        for (int i = 0; i < replicas.size(); i++) {
          if (roles.get(i).name().equals(words[1])) {
            replicas.set(i, new CrashedReplica(() -> {})).close();
          }
        }
        yield Done.OK;
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  private HostSample sample() {
    List<ReplicaSample> samples = replicas.stream().map(BenchReplica::sample).toList();
    long now = System.nanoTime();
    return new HostSample(
        now, ProcessMeter.cpuNanos(), compilers.nanos(now), ProcessMeter.peakBytes(), samples);
  }
}
