/** For tests with Testcontainers: etcd clusters, and a link that has one follow the other. */
package io.picsou.testcontainers;
