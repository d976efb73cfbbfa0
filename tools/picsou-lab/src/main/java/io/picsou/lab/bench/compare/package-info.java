/**
 * Compares Picsou with the baseline strategies and with plain Kafka, without Connect.
 *
 * <p>A {@link io.picsou.lab.bench.compare.Comparison} runs one {@code Trial} for each system and
 * round. An {@code RsmPair} provides the source and the target, which are logs or etcd clusters.
 * The system's {@code Contender} describes its replicas, and a {@code Fleet} runs them in child
 * processes on the hosts that {@code Sites} assigns. The trial samples the fleet until {@code
 * WarmUp} is satisfied, and then for the {@code Measurement}. Finally, {@code ReceiverVerification}
 * checks what each receiver got.
 */
package io.picsou.lab.bench.compare;
