/**
 * The {@code picsou bench} commands, which parse options and print results.
 *
 * <p>The work is done in the subpackages. {@code compare} and {@code connect} are the two
 * benchmarks. They run on the networks of {@code net}, and {@code compare} also uses {@code
 * replica} and {@code etcd}. {@code grid} and {@code report} reproduce the graphs of the paper, and
 * nothing else depends on them.
 */
package io.picsou.lab.bench;
