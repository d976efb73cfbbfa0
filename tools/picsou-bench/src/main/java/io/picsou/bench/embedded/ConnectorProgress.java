package io.picsou.bench.embedded;

/**
 * The progress of one connector.
 *
 * @param connector its name
 * @param state whether its task still runs
 * @param records how many records its task has handed over or taken since the start
 * @param confirmed how many of them are durably confirmed
 * @deprecated use {@link io.picsou.runner.ConnectorProgress}
 */
@Deprecated
public record ConnectorProgress(
    String connector, ConnectorState state, long records, long confirmed) {
  static ConnectorProgress of(io.picsou.runner.ConnectorProgress progress) {
    return new ConnectorProgress(
        progress.connector(),
        ConnectorState.valueOf(progress.state().name()),
        progress.records(),
        progress.confirmed());
  }

  io.picsou.runner.ConnectorProgress successor() {
    return new io.picsou.runner.ConnectorProgress(
        connector, io.picsou.runner.ConnectorState.valueOf(state.name()), records, confirmed);
  }
}
