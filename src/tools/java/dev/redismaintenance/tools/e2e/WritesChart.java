package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.e2e.WriteHistory.Rate;
import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Font;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.knowm.xchart.ChartEncoder;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.style.Styler;
import org.knowm.xchart.style.XYStyler;
import org.knowm.xchart.style.markers.SeriesMarkers;

/**
 * Draws an SVG chart of the acknowledged writes during a drain, with one line for the operator and one for no
 * protection. Each line shows the run whose pause of writes was the median.
 */
final class WritesChart {
    /** The picture begins this long before the drain. */
    static final int SECONDS_BEFORE = 3;

    private static final Color TRANSPARENT = new Color(0, 0, 0, 0);
    /** This grey is legible on white and on black. */
    private static final Color TEXT = new Color(0x7d8590);

    private static final Pattern LONG_NUMBER = Pattern.compile("\\d+\\.\\d{2,}(E-\\d+)?");
    private static final List<Line> LINES = List.of(
            new Line(Protection.PLAIN, "no protection", new Color(0xe5534b), 2),
            new Line(Protection.WEBHOOK, "operator", new Color(0x2f81f7), 2));

    private record Line(Protection protection, String label, Color color, float width) {}

    private WritesChart() {}

    static String svg(Comparison comparison) throws IOException {
        System.setProperty("java.awt.headless", "true");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        XYChart chart = chart(comparison);
        try {
            ChartEncoder.saveChart(chart, bytes, "svg");
        } catch (InternalError | LinkageError e) {
            throw new IOException(
                    "Java cannot draw text. Install fontconfig and a font, such as fonts-dejavu-core.", e);
        }
        return rounded(bytes.toString(StandardCharsets.UTF_8));
    }

    private static XYChart chart(Comparison comparison) {
        XYChart chart = new XYChart(720, 260);
        chart.setXAxisTitle("seconds since kubectl drain began");
        chart.setYAxisTitle("acknowledged writes/s");
        style(chart.getStyler());
        double end = LINES.stream()
                .map(line ->
                        comparison.medianRun(line.protection()).orElseThrow().writes())
                .mapToDouble(rates -> rates.get(rates.size() - 1).second())
                .min()
                .orElseThrow();
        for (Line line : LINES) {
            List<Rate> rates = comparison.medianRun(line.protection()).orElseThrow().writes().stream()
                    .filter(rate -> rate.second() >= -SECONDS_BEFORE && rate.second() <= end)
                    .toList();
            XYSeries series = chart.addSeries(
                    line.label(),
                    rates.stream().map(Rate::second).toList(),
                    rates.stream().map(Rate::writesPerSecond).toList());
            series.setMarker(SeriesMarkers.NONE);
            series.setLineColor(line.color());
            series.setLineStyle(new BasicStroke(line.width(), BasicStroke.CAP_ROUND, BasicStroke.JOIN_ROUND));
        }
        return chart;
    }

    private static void style(XYStyler style) {
        Font font = new Font(Font.SANS_SERIF, Font.PLAIN, 13);
        style.setChartBackgroundColor(TRANSPARENT);
        style.setChartFontColor(TEXT);
        style.setPlotBackgroundColor(TRANSPARENT);
        style.setPlotBorderVisible(false);
        style.setPlotGridLinesVisible(false);
        style.setAxisTickLabelsColor(TEXT);
        style.setAxisTickMarksColor(TEXT);
        style.setAxisTickLabelsFont(font);
        style.setAxisTitleFont(font);
        style.setLegendFont(font);
        style.setLegendBackgroundColor(TRANSPARENT);
        style.setLegendBorderColor(TRANSPARENT);
        style.setLegendPosition(Styler.LegendPosition.InsideSE);
        style.setLocale(Locale.ROOT);
        style.setYAxisMin(0.0);
    }

    /** The library writes coordinates with 15 digits, which triples the size of the file. */
    private static String rounded(String svg) {
        return LONG_NUMBER
                .matcher(svg)
                .replaceAll(number -> new BigDecimal(number.group())
                        .setScale(1, RoundingMode.HALF_UP)
                        .stripTrailingZeros()
                        .toPlainString());
    }
}
