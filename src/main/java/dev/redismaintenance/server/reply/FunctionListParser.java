package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.node.ServerProfile;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Reads the answer to {@code FUNCTION LIST}. */
public final class FunctionListParser {
    public static final Command NAMES = Command.of("FUNCTION", "LIST");
    public static final Command WITH_CODE = Command.of("FUNCTION", "LIST", "WITHCODE");

    private FunctionListParser() {}

    /** Returns a digest of each library's code by the library's name. Returns empty for an error, or an answer of another form. */
    public static Optional<Map<String, String>> digests(Reply reply) {
        if (!(reply instanceof Reply.Nested libraries)) {
            return reply.equals(new Reply.Items(List.of())) ? Optional.of(Map.of()) : Optional.empty();
        }
        Map<String, String> digests = new HashMap<>();
        for (Reply library : libraries.items()) {
            String digest = field(library, "library_code")
                    .map(code -> UUID.nameUUIDFromBytes(code.getBytes(StandardCharsets.UTF_8))
                            .toString())
                    .orElse(ServerProfile.CODE_NOT_READ);
            field(library, "library_name").ifPresent(name -> digests.put(name, digest));
        }
        return Optional.of(digests);
    }

    private static Optional<String> field(Reply library, String name) {
        List<Reply> parts = library instanceof Reply.Nested nested ? nested.items() : List.of();
        for (int i = 0; i + 1 < parts.size(); i += 2) {
            if (parts.get(i).equals(new Reply.Text(name)) && parts.get(i + 1) instanceof Reply.Text value) {
                return Optional.of(value.text());
            }
        }
        return Optional.empty();
    }
}
