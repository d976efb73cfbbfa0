package org.example.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.util.TimeDuration;

/** Sends text to a Raft group, and reports every failure as retriable. */
final class GroupClient implements AutoCloseable {
  /** One request to the group. */
  interface Request {
    RaftClientReply send(RaftClient client) throws IOException;
  }

  private final RaftClient client;

  /** Creates a client of a group such as {@code a0@host:port,a1@host:port,a2@host:port}. */
  GroupClient(String members, int attempts) {
    TimeDuration backoff = TimeDuration.valueOf(300, TimeUnit.MILLISECONDS);
    client =
        RaftClient.newBuilder()
            .setProperties(new RaftProperties())
            .setRaftGroup(group(members))
            .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(attempts, backoff))
            .build();
  }

  static RaftGroup group(String members) {
    List<RaftPeer> peers =
        Arrays.stream(members.split(","))
            .map(member -> member.split("@"))
            .map(member -> RaftPeer.newBuilder().setId(member[0]).setAddress(member[1]).build())
            .toList();
    return RaftGroup.valueOf(
        RaftGroupId.valueOf(UUID.nameUUIDFromBytes(members.getBytes(UTF_8))), peers);
  }

  /** Commits a command. After a failure, it may or may not have been committed. */
  String write(String command) {
    return call(raft -> raft.io().send(Message.valueOf(command)));
  }

  /** Queries one member, which need not be the leader. */
  String read(String member, String query) {
    return call(
        raft -> raft.io().sendStaleRead(Message.valueOf(query), 0, RaftPeerId.valueOf(member)));
  }

  String call(Request request) {
    try {
      RaftClientReply reply = request.send(client);
      if (!reply.isSuccess()) {
        throw new IOException(reply.getException());
      }
      return reply.getMessage() == null ? "" : reply.getMessage().getContent().toStringUtf8();
    } catch (IOException e) {
      throw new RsmException("the request to the Raft group has failed", true, e);
    }
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
