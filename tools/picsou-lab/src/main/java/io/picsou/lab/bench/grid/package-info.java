/**
 * Reproduces the data points of the paper's evaluation. {@link io.picsou.lab.bench.grid.Grid} lists
 * the graphs and their points. {@link io.picsou.lab.bench.grid.GridRun} passes the points that a
 * {@link io.picsou.lab.bench.grid.ResultStore} lacks to a {@link
 * io.picsou.lab.bench.grid.PointRunner}, which measures or simulates them.
 */
package io.picsou.lab.bench.grid;
