package dev.redismaintenance;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/** A Maven artifact: a jar, or a BOM that sets the versions of a family of jars. */
record Library(String group, String artifact, String version) {
    private static final Pattern PROPERTY = Pattern.compile("\\$\\{(.+)}");

    /** The entries of a POM's dependencyManagement, with the properties of that POM filled in. */
    static List<Library> managedBy(Path pom) throws IOException {
        Element project = parse(pom);
        var entries = first(project, "dependencyManagement").getElementsByTagName("dependency");
        return IntStream.range(0, entries.getLength())
                .mapToObj(index -> (Element) entries.item(index))
                .map(entry -> new Library(
                        text(entry, "groupId"),
                        text(entry, "artifactId"),
                        PROPERTY.matcher(text(entry, "version")).replaceAll(name -> text(project, name.group(1)))))
                .toList();
    }

    /** The entries that pom.xml puts before the BOM of Quarkus, so that they replace the versions of Quarkus. */
    static List<Library> overrides() throws IOException {
        return managedBy(Path.of("pom.xml")).stream()
                .takeWhile(library -> !library.artifact().equals("quarkus-bom"))
                .toList();
    }

    static Library quarkusBom() throws IOException {
        return managedBy(Path.of("pom.xml")).get(overrides().size());
    }

    /**
     * Returns whether this dependencyManagement entry sets the jar's version. A BOM is assumed to cover the jars with
     * its group and its major version. That excludes Netty's tcnative, which has version numbers of its own.
     */
    boolean setsVersionOf(Library jar) {
        if (isBom()) {
            return jar.group.startsWith(group) && jar.numbers()[0] == numbers()[0];
        }
        return name().equals(jar.name());
    }

    boolean isBom() {
        return artifact.endsWith("-bom");
    }

    boolean isOlderThan(Library other) {
        return Arrays.compare(numbers(), other.numbers()) < 0;
    }

    /**
     * Returns whether this jar has the version that pom.xml sets. jackson-annotations has no patch number, so its 2.20
     * matches Jackson 2.20.1.
     */
    boolean hasVersionOf(Library override) {
        return artifact.equals("jackson-annotations")
                ? override.version.startsWith(version + ".")
                : override.version.equals(version);
    }

    String name() {
        return group + ":" + artifact;
    }

    private int[] numbers() {
        return Pattern.compile("\\d+")
                .matcher(version)
                .results()
                .mapToInt(number -> Integer.parseInt(number.group()))
                .toArray();
    }

    private static Element parse(Path pom) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(pom.toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + pom, e);
        }
    }

    private static String text(Element parent, String name) {
        return first(parent, name).getTextContent();
    }

    private static Element first(Element parent, String name) {
        return (Element) parent.getElementsByTagName(name).item(0);
    }
}
