package io.picsou.etcd.client;

import io.etcd.jetcd.api.Event;
import java.util.List;

/**
 * All events of one revision, in the order etcd reports them.
 *
 * @param events empty for a progress notification, which only says that a watch has reached the
 *     revision
 */
public record RevisionEvents(long revision, List<Event> events) {}
