/**
 * The codec for the stored values that begin with a version, such as {@code v1}. A {@link
 * FieldWriter} writes one, and a {@link FieldReader} reads it one {@link Field} at a time.
 */
package io.picsou.etcd.replication.codec;
