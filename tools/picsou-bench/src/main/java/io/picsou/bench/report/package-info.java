/**
 * Presents the results of {@code io.picsou.bench.grid}. {@link
 * io.picsou.bench.report.ReportBuilder} arranges them as a {@link io.picsou.bench.report.Report},
 * which {@link io.picsou.bench.report.ReportText} prints and {@link
 * io.picsou.bench.report.ReportFiles} writes as images and an HTML page.
 */
package io.picsou.bench.report;
