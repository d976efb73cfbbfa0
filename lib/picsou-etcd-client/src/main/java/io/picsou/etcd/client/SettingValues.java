package io.picsou.etcd.client;

/** The values of settings that code and error messages refer to. */
public final class SettingValues {
  /** The value of {@code etcd.leases} with which only new logs replicate leases. */
  public static final String LEASES_AUTO = "auto";

  /** The value of {@code etcd.on.compaction} with which a reader resumes with a snapshot. */
  public static final String SNAPSHOT = "snapshot";

  /** The value of {@code etcd.foreign.keys} with which a sink overwrites foreign keys. */
  public static final String REPLACE = "replace";

  private SettingValues() {}
}
