/** What a replica tells of itself: figures, shown over JMX and by a worker's plugin metrics. */
package io.picsou.transport.metrics;
