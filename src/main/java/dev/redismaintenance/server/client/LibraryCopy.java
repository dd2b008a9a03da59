package dev.redismaintenance.server.client;

import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Copies a function library from one server to another. The code is copied as bytes, because Lua code need not be valid
 * UTF-8.
 */
final class LibraryCopy {
    private static final String LIST = "FUNCTION LIST";

    private LibraryCopy() {}

    /** Does nothing if the source no longer has the library, or if the target has a library of that name. */
    static void copy(Line source, Line target, String name) throws ServerException {
        Optional<byte[]> code = code(source, name);
        if (code.isEmpty()) {
            return;
        }
        Object answer = target.ask(Line.bytes("FUNCTION"), Line.bytes("LOAD"), code.get());
        if (Reply.of(answer) instanceof Reply.Failure failure
                && !failure.text().equals("ERR Library '" + name + "' already exists")) {
            throw Answers.unexpected(target, Command.of("FUNCTION", "LOAD"), answer);
        }
    }

    /**
     * Returns the code of the function library with exactly this name. The filter {@code LIBRARYNAME} ignores case, so
     * for "lib" the server also returns "LIB", which is a different library.
     */
    private static Optional<byte[]> code(Line source, String name) throws ServerException {
        for (Object library :
                Answers.list(source, LIST, source.ask("FUNCTION", "LIST", "LIBRARYNAME", name, "WITHCODE"))) {
            List<?> fields = Answers.list(source, LIST, library);
            if (field(fields, "library_name")
                    .filter(found -> Arrays.equals(found, Line.bytes(name)))
                    .isPresent()) {
                return field(fields, "library_code");
            }
        }
        return Optional.empty();
    }

    private static Optional<byte[]> field(List<?> fields, String name) {
        for (int i = 0; i + 1 < fields.size(); i += 2) {
            if (fields.get(i) instanceof byte[] key
                    && Arrays.equals(key, Line.bytes(name))
                    && fields.get(i + 1) instanceof byte[] value) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }
}
