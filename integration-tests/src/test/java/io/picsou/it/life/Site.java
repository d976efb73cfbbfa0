package io.picsou.it.life;

import java.nio.file.Path;

/**
 * One side of the pair.
 *
 * @param emptyBackup a backup of its etcd cluster that has only the users
 */
record Site(String name, SiteEtcd etcd, SiteKafka kafka, Path emptyBackup) {}
