package io.picsou.rsm.etcd.internal.watch;

import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.picsou.rsm.etcd.RevisionEvents;
import java.util.ArrayList;
import java.util.List;

/**
 * Puts the revisions of one watch together from its responses. A response holds whole revisions,
 * unless it is a fragment: then the last revision may go on in the next one. Not thread-safe.
 *
 * <p>etcd 3.4 and newer cut a response at about 2 MB if asked to; else a thousand old revisions
 * come as one message however large. jetcd's copy of etcd's schema lacks the two fields for that,
 * so they are written and read by number.
 */
public final class RevisionAssembler {
  private static final int REQUEST_FIELD = 8;
  private static final int RESPONSE_FIELD = 7;

  private long revision;
  private List<Event> events = new ArrayList<>();

  /** Asks for fragments. */
  public static WatchCreateRequest.Builder request(WatchCreateRequest.Builder request) {
    return request.setUnknownFields(
        UnknownFieldSet.newBuilder()
            .addField(REQUEST_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build());
  }

  /** Whether the next response of the watch goes on where this one ends. */
  public static boolean continues(WatchResponse response) {
    return response.getUnknownFields().getField(RESPONSE_FIELD).getVarintList().contains(1L);
  }

  /** The revisions that are complete with this response, in order. */
  List<RevisionEvents> add(WatchResponse response) {
    List<RevisionEvents> complete = new ArrayList<>();
    for (Event event : response.getEventsList()) {
      if (event.getKv().getModRevision() != revision) {
        finish(complete);
        revision = event.getKv().getModRevision();
      }
      events.add(event);
    }
    if (!continues(response)) {
      finish(complete);
    }
    return complete;
  }

  private void finish(List<RevisionEvents> complete) {
    if (!events.isEmpty()) {
      complete.add(new RevisionEvents(revision, events));
      events = new ArrayList<>();
    }
  }
}
