/**
 * Reproduces the data points of the paper's evaluation. {@link io.picsou.lab.bench.grid.Grid} lists
 * the graphs and their points. {@link io.picsou.lab.bench.grid.GridRun} passes the points that a
 * {@link io.picsou.lab.bench.grid.ResultStore} lacks to a {@link
 * io.picsou.lab.bench.grid.PointRunner}, which measures or simulates them.
 *
 * <p>{@link io.picsou.lab.bench.grid.ReportBuilder} arranges the results as a {@link
 * io.picsou.lab.bench.grid.Report}, which {@link io.picsou.lab.bench.grid.ReportText} prints and
 * {@link io.picsou.lab.bench.grid.ReportFiles} writes as images and an HTML page.
 */
package io.picsou.lab.bench.grid;
