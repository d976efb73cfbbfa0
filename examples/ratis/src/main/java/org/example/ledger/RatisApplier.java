package org.example.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.Frame;
import io.picsou.rsm.EntryApplier;
import io.picsou.rsm.EntryApplierFactory;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.SetBackException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Proposes entries with their sequence numbers to {@code applier.group}. The state machine drops
 * duplicates, and answers with its checkpoint.
 */
public final class RatisApplier implements EntryApplierFactory {
  @Override
  public EntryApplier open(Map<String, String> settings, String rsm) {
    GroupClient group = new GroupClient(settings.get("group"), 5);
    try {
      return new Applier(group);
    } catch (RsmException e) {
      group.close();
      throw e;
    }
  }

  private static final class Applier implements EntryApplier {
    private final GroupClient group;
    private long applied;

    Applier(GroupClient group) {
      this.group = group;
      propose(Map.of());
    }

    private void propose(Map<Long, String> commands) {
      applied =
          Long.parseLong(
              group.write(LedgerStateMachine.COPY + LedgerStateMachine.format(commands)));
    }

    @Override
    public long applied() {
      return applied;
    }

    @Override
    public void apply(Frame run) {
      if (run.last() > applied) {
        Map<Long, String> commands = new TreeMap<>();
        run.entries()
            .forEach(entry -> commands.put(entry.sequence(), new String(entry.payload(), UTF_8)));
        propose(commands);
      }
      if (run.last() > applied) {
        throw new SetBackException("the group has lost the entries after " + applied);
      }
    }

    /** A proposal is durable when it returns. */
    @Override
    public void flush() {}

    @Override
    public void close() {
      group.close();
    }
  }
}
