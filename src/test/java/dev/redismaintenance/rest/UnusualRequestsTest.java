package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.redismaintenance.rest.RawConnection.Response;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the responses to unusual and malformed requests, for which the defaults of vertx-web would give different
 * responses.
 */
class UnusualRequestsTest {
    private static final String LOGIN = "Authorization: Bearer " + FakeApiServer.ADMIN;
    private static final String ON = "POST /v1/nodes/2/actions/maintenance_on";

    @TempDir
    static Path certificate;

    @AutoClose
    private final RestFixture rest = new RestFixture(certificate);

    @BeforeAll
    static void createCertificate() {
        KeyPairFiles.in(certificate);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET /v1/nodes/                                       | 200
            GET /v1/nodes/2/                                     | 200
            GET /v1/nodes/%32                                    | 200
            GET /v1/nodes/cache%2D1/status                       | 200
            GET https://localhost/v1/nodes                       | 200
            GET /v1/nodes/2?uid=99                               | 200
            GET /                                                | 404 not_found
            GET /V1/nodes                                        | 404 not_found
            GET //v1/nodes                                       | 404 not_found
            GET /v1//nodes                                       | 404 not_found
            GET /v1/./nodes                                      | 404 not_found
            GET /v1/%6Eodes                                      | 404 not_found
            GET /v1/nodes;a=b                                    | 404 not_found
            GET /v1/%zz                                          | 404 not_found
            POST /v1/nodes/1/../2/actions/maintenance_on         | 404 not_found
            POST /v1/nodes/1/%2E%2E/2/actions/maintenance_on     | 404 not_found
            POST /v1/openapi.json                                | 404 not_found
            GET /v1/nodes/..                                     | 404 node_not_exist
            GET /v1/nodes/2%2Fstatus                             | 404 node_not_exist
            GET /v1/nodes/%2532                                  | 404 node_not_exist
            GET /v1/nodes/%ff                                    | 404 node_not_exist
            GET /v1/nodes/check                                  | 404 node_not_exist
            GET /v1/nodes/check/status                           | 404 node_not_exist
            POST /v1/nodes/2/snapshots/a+b                       | 400 invalid_request
            POST /v1/nodes/2/snapshots/..%2Fa                    | 400 invalid_request
            POST /v1/nodes/status                                | 400 invalid_request
            GET /v1/nodes?a=b&dry_run                            | 400 invalid_request
            GET /v1/nodes?dry_run_all=false                      | 400 invalid_request
            GET /v1/license?dry_run                              | 404 not_found
            POST /v1/nodes?dry_run                               | 405 method_not_allowed GET
            OPTIONS /v1/nodes                                    | 405 method_not_allowed GET
            get /v1/nodes                                        | 405 method_not_allowed GET
            BREW /v1/nodes/2                                     | 405 method_not_allowed GET, POST, PUT
            DELETE /v1/nodes/status                              | 405 method_not_allowed GET, POST, PUT
            PUT /v1/nodes/2/actions/maintenance_on               | 405 method_not_allowed DELETE, GET, POST
            GET /v1/nodes/2/snapshots/a                          | 405 method_not_allowed DELETE, POST
            HEAD /v1/nodes                                       | 405 GET
            HEAD /v1/license                                     | 404
            GET /v1/nodes//                                      | 404 not_found
            GET /v1/nodes//actions                               | 404 not_found
            GET /v1/nodes/%zz                                    | 400 invalid_request
            GET /v1/nodes/2%                                     | 400 invalid_request
            GET /v1/nodes?a=%zz                                  | 400 invalid_request
            GET /v1/nodes/2?a=%zz                                | 400 invalid_request
            GET /v1/nodes?dry%5Frun                              | 400 invalid_request
            """)
    void a_path_is_matched_as_it_was_sent_and_only_after_the_login(String methodAndPath, String expected) {
        assertEquals(expected, summary(rest.exchange(RestFixture.request(methodAndPath, "", LOGIN))));
        assertEquals(401, rest.exchange(RestFixture.request(methodAndPath, "")).status());
        assertEquals(List.of(), rest.kubernetes.writes());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Content-Type: application/x-www-form-urlencoded | {"overwrite_snapshot":true} | 200
            Content-Type: application/x-www-form-urlencoded | {"demote_node":"%zz&=&"}    | 400 invalid_request
            Content-Type: application/x-www-form-urlencoded | overwrite_snapshot=true     | 400 invalid_request
            Content-Type: multipart/form-data; boundary=b   | {"overwrite_snapshot":true} | 200
            Content-Type: multipart/form-data; boundary=b   | --b--                       | 400 invalid_request
            Content-Type: multipart/form-data               | {}                          | 200
            Content-Type: application/json; charset=utf-16  | {}                          | 200
            Content-Type: text/plain; charset=unknown       | {}                          | 200
            Content-Type: application/json                  | {} {}                       | 400 invalid_request
            Content-Type: application/json                  | '  '                        | 200
            Expect: something-else                          | {}                          | 200
            Accept: text/html                               | {                           | 406 not_acceptable
            Accept: text/html, */*;q=0.1                    | {}                          | 200
            Accept: APPLICATION/*                           | {}                          | 200
            Accept: application/problem+json                | {}                          | 200
            Accept:                                         | {}                          | 200
            """)
    void a_body_is_read_as_json_whatever_the_content_type(String header, String body, String expected) {
        assertEquals(expected, summary(rest.exchange(RestFixture.request(ON, body, LOGIN, header))));
        assertEquals(expected.equals("200") ? 1 : 0, rest.kubernetes.writes().size());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /v1/nodes/2/actions/maintenance_on | 65536 | 200
            POST /v1/nodes/2/actions/maintenance_on | 65537 | 413 too_large
            GET /v1/nodes                           | 65536 | 200
            GET /v1/license                         | 65537 | 413 too_large
            GET /v1/openapi.json                    | 65537 | 413 too_large
            """)
    void a_body_with_the_content_type_of_curl_may_have_64_kib(String methodAndPath, int bytes, String expected) {
        String body = " ".repeat(bytes - 2) + "{}";
        String form = "Content-Type: application/x-www-form-urlencoded";
        assertEquals(expected, summary(rest.exchange(RestFixture.request(methodAndPath, body, LOGIN, form))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET /v1/nodes HTTP/1.0 | X: y              | 200
            GET /v1/nodes HTTP/1.1 | Host: [::1]:9443  | 200
            GET /v1/nodes HTTP/1.1 | Host: cache_api   | 200
            GET /v1/nodes HTTP/1.1 | Host: a b         | 400 invalid_request
            GET /v1/nodes HTTP/1.1 | Host: a:99999     | 400 invalid_request
            GET /v1/nodes HTTP/1.1 | Host: a%zz        | 400 invalid_request
            GET /v1/nodes HTTP/1.1 | Host: a%41        | 200
            GET /v1/nodes HTTP/1.1 | Host: a%          | 400 invalid_request
            GET /v1/nodes HTTP/1.1 | Host: ü           | 400 invalid_request
            GET /v1/nodes HTTP/1.1 | X: y              | 400 invalid_request
            GET v1/nodes HTTP/1.1  | Host: localhost   | 400 invalid_request
            GET ?a=b HTTP/1.1      | Host: localhost   | 400 invalid_request
            OPTIONS * HTTP/1.1     | Host: localhost   | 400 invalid_request
            """)
    void a_request_needs_an_absolute_path_and_a_valid_host(String requestLine, String header, String expected) {
        assertEquals(expected, summary(rest.exchange(String.join("\r\n", requestLine, header, LOGIN, "", ""))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            fields=uid%2Cname       | {"uid":1,"name":"cache"}
            fields=uid&fields=name  | {"uid":1}
            a=b&fields=uid,unknown, | {"uid":1}
            fields=,                | {}
            """)
    void the_first_fields_parameter_selects_the_fields(String query, String expected) {
        assertEquals(expected, rest.get("/v1/bdbs/1?" + query).toString());
        assertEquals(rest.get("/v1/bdbs/1"), rest.get("/v1/bdbs/1?fields="));
    }

    @Test
    void a_client_that_expects_100_continue_gets_it_once() throws IOException {
        try (RawConnection connection = rest.connect()) {
            connection.send(
                    RestFixture.request(ON, "{}", LOGIN, "Expect: 100-continue").replace("{}", ""));
            assertEquals(100, connection.receive().status());
            connection.send("{}");
            assertEquals("200", summary(connection.receive()));
        }
    }

    @Test
    void pipelined_requests_are_answered_in_order() throws IOException {
        try (RawConnection connection = rest.connect()) {
            connection.send(RestFixture.request(ON, "{}", LOGIN).repeat(2) + chunked("1\r\n{\r\n0\r\n\r\n"));
            assertEquals("200", summary(connection.receive()));
            assertEquals("409 action_in_progress", summary(connection.receive()));
            assertEquals("400 invalid_request", summary(connection.receive()));
        }
    }

    @Test
    void a_malformed_chunk_closes_the_connection_and_changes_nothing() throws IOException {
        try (RawConnection connection = rest.connect()) {
            connection.send(chunked("2\r\n{}\r\nzz\r\n"));
            assertThrows(EOFException.class, connection::receive);
        }
        assertEquals(List.of(), rest.kubernetes.writes());
    }

    private static String chunked(String chunks) {
        return String.join(
                "\r\n", ON + " HTTP/1.1", "Host: localhost", LOGIN, "Transfer-Encoding: chunked", "", chunks);
    }

    /** Returns the status, the error code and the Allow header, and checks the headers that every response has. */
    private static String summary(Response response) {
        assertEquals("application/json", response.headers().get("Content-Type"), response::toString);
        assertEquals("no-store", response.headers().get("Cache-Control"), response::toString);
        Stream<String> parts = Stream.of(
                String.valueOf(response.status()),
                response.json().path("error_code").asText(),
                response.headers().getOrDefault("Allow", ""));
        return String.join(" ", parts.filter(part -> !part.isEmpty()).toList());
    }
}
