/**
 * Reproduces the data points of the paper's evaluation. {@link io.picsou.bench.grid.Grid} lists the
 * graphs and their points. {@link io.picsou.bench.grid.GridRun} passes the points that a {@link
 * io.picsou.bench.grid.ResultStore} lacks to a {@link io.picsou.bench.grid.PointRunner}, which
 * measures or simulates them.
 */
package io.picsou.bench.grid;
