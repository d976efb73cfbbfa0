package io.picsou.it.life;

import java.nio.file.Path;

/**
 * One side of the pair.
 *
 * @param name also names the log that is read from it
 * @param emptyBackup a backup of its etcd cluster that has only the users
 */
record Site(String name, SiteEtcd etcd, SiteKafka kafka, Path emptyBackup) {}
