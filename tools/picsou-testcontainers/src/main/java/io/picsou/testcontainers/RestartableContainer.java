package io.picsou.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.WaitContainerResultCallback;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.FrameConsumerResultCallback;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.containers.output.OutputFrame.OutputType;

/**
 * A container that can be killed and then restarted with the files that it had. In contrast, {@link
 * #stop} removes a container together with its files.
 *
 * <p>A restarted container keeps its network aliases, but Docker assigns its IP address and its
 * mapped ports again. Ask for the ports again after a restart.
 */
public class RestartableContainer<S extends RestartableContainer<S>> extends GenericContainer<S> {
  private static final long EXIT_TIMEOUT_SECONDS = 60;

  /** Describes a container; {@link #start} starts it. */
  public RestartableContainer(String image) {
    super(image);
    withCreateContainerCmdModifier(LoopbackPorts::apply);
  }

  /** Kills the container with SIGKILL, and returns when it has exited. */
  public void kill() {
    getDockerClient().killContainerCmd(getContainerId()).exec();
    getDockerClient()
        .waitContainerCmd(getContainerId())
        .exec(new WaitContainerResultCallback())
        .awaitStatusCode(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /** Starts the container again after it has exited. Does not wait until its server is ready. */
  public void restart() {
    int since = Math.toIntExact(Instant.now().getEpochSecond());
    getDockerClient().startContainerCmd(getContainerId()).exec();
    // Docker ended the log streams when the container exited.
    getLogConsumers().forEach(consumer -> followLog(consumer, since));
  }

  private void followLog(Consumer<OutputFrame> consumer, int sinceEpochSecond) {
    FrameConsumerResultCallback callback = new FrameConsumerResultCallback();
    callback.addConsumer(OutputType.STDOUT, consumer);
    callback.addConsumer(OutputType.STDERR, consumer);
    getDockerClient()
        .logContainerCmd(getContainerId())
        .withStdOut(true)
        .withStdErr(true)
        .withFollowStream(true)
        .withSince(sinceEpochSecond)
        .exec(callback);
  }

  /** Asks Docker each time, because the mapped ports of the first start may be out of date. */
  @Override
  public InspectContainerResponse getContainerInfo() {
    return super.getContainerInfo() == null ? null : getCurrentContainerInfo();
  }
}
