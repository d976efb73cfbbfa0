/**
 * Presents the results of {@code io.picsou.lab.bench.grid}. {@link
 * io.picsou.lab.bench.report.ReportBuilder} arranges them as a {@link
 * io.picsou.lab.bench.report.Report}, which {@link io.picsou.lab.bench.report.ReportText} prints
 * and {@link io.picsou.lab.bench.report.ReportFiles} writes as images and an HTML page.
 */
package io.picsou.lab.bench.report;
