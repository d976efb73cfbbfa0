/**
 * {@code picsou demo --etcd}. A {@link Sandbox} starts two {@link DemoSite}s from the programs of
 * an {@link Installation}. The {@link DemoScenario} operates them with real commands in a {@link
 * Shell}. {@link EtcdDemo} enforces the time limit, and cleans up however the scenario ends.
 */
package io.picsou.lab.demo.etcd;
