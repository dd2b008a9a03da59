package dev.redismaintenance.operator.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Imitates a server on a loopback address that requires a password and rejects every password. It records the commands
 * that it receives.
 */
public final class RecordingListener implements AutoCloseable {
    private final ServerSocket socket;
    private final List<List<String>> commands = new CopyOnWriteArrayList<>();

    /** @param port 0 for any free one */
    public RecordingListener(String address, int port) throws IOException {
        socket = new ServerSocket(port, 50, InetAddress.getByName(address));
        Thread thread = new Thread(this::serve, "recording-listener");
        thread.setDaemon(true);
        thread.start();
    }

    public int port() {
        return socket.getLocalPort();
    }

    public List<List<String>> commands() {
        return List.copyOf(commands);
    }

    /** Returns the last word of each AUTH. */
    public List<String> passwords() {
        return commands.stream()
                .filter(words -> words.get(0).equalsIgnoreCase("AUTH"))
                .map(words -> words.get(words.size() - 1))
                .toList();
    }

    private void serve() {
        while (!socket.isClosed()) {
            try (Socket client = socket.accept()) {
                client.setSoTimeout(5000);
                answer(client);
            } catch (IOException e) {
                // a client that hangs up ends only its own connection, and close() ends the loop
                if (socket.isClosed()) {
                    return;
                }
            }
        }
    }

    private void answer(Socket client) throws IOException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1));
        for (String head = in.readLine(); head != null && head.startsWith("*"); head = in.readLine()) {
            List<String> words = new ArrayList<>();
            for (int left = Integer.parseInt(head.substring(1)); left > 0; left--) {
                in.readLine();
                words.add(String.valueOf(in.readLine()));
            }
            commands.add(words);
            String reply = words.get(0).equalsIgnoreCase("AUTH")
                    ? "-WRONGPASS invalid username-password pair or user is disabled.\r\n"
                    : "-NOAUTH Authentication required.\r\n";
            client.getOutputStream().write(reply.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
