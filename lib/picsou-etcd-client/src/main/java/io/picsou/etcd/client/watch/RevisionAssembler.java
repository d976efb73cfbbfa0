package io.picsou.etcd.client.watch;

import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.picsou.etcd.client.RevisionEvents;
import java.util.ArrayList;
import java.util.List;

/**
 * Groups the events of one watch into revisions. A response holds whole revisions unless it is a
 * fragment, whose last revision may continue in the next response. Not thread-safe.
 *
 * <p>On request, etcd 3.4 and newer split responses into fragments of about 2 MB. Otherwise a
 * thousand old revisions arrive as one message of any size. jetcd's copy of etcd's schema lacks the
 * two fields for this feature, so they are written and read by field number.
 */
public final class RevisionAssembler {
  private static final int REQUEST_FIELD = 8;
  private static final int RESPONSE_FIELD = 7;

  private long revision;
  private List<Event> events = new ArrayList<>();

  /** Makes the request ask for fragmented responses. */
  public static WatchCreateRequest.Builder withFragments(WatchCreateRequest.Builder request) {
    return request.setUnknownFields(
        UnknownFieldSet.newBuilder()
            .addField(REQUEST_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build());
  }

  /** Returns whether the next response of the watch continues this one. */
  public static boolean isFragment(WatchResponse response) {
    return response.getUnknownFields().getField(RESPONSE_FIELD).getVarintList().contains(1L);
  }

  /** Adds a response, and returns the revisions that it completes, in order. */
  List<RevisionEvents> add(WatchResponse response) {
    List<RevisionEvents> complete = new ArrayList<>();
    for (Event event : response.getEventsList()) {
      if (event.getKv().getModRevision() != revision) {
        finish(complete);
        revision = event.getKv().getModRevision();
      }
      events.add(event);
    }
    if (!isFragment(response)) {
      finish(complete);
    }
    return complete;
  }

  /** Returns the events so far of a revision that the next fragment may continue, or null. */
  RevisionEvents unfinished() {
    return events.isEmpty() ? null : new RevisionEvents(revision, events);
  }

  private void finish(List<RevisionEvents> complete) {
    if (!events.isEmpty()) {
      complete.add(new RevisionEvents(revision, events));
      events = new ArrayList<>();
    }
  }
}
