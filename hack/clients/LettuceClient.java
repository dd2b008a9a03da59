import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.data.redis.LettuceClientOptionsBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;

/** Lettuce as Spring Boot configures it: version 6 in Spring Boot 3, and version 7 in Spring Boot 4. */
@EnableAutoConfiguration
public class LettuceClient {
    private static final List<String> RECOMMENDED = List.of(
            "--spring.data.redis.lettuce.cluster.refresh.adaptive=true",
            "--spring.data.redis.lettuce.cluster.refresh.period=5s",
            "--spring.data.redis.timeout=5s",
            "--spring.data.redis.connect-timeout=1s");

    @Bean
    @ConditionalOnProperty("recommended") // the environment variable RECOMMENDED
    LettuceClientOptionsBuilderCustomizer followRedirections() {
        return options -> ((ClusterClientOptions.Builder) options).validateClusterNodeMembership(false);
    }

    public static void main(String[] args) {
        List<String> settings = new ArrayList<>(List.of("--spring.main.banner-mode=off", "--logging.level.root=error",
                "--spring.data.redis.cluster.nodes=" + String.join(":6379,", Workload.SEEDS) + ":6379",
                "--spring.data.redis.client-name=" + (Workload.RECOMMENDED ? "recommended" : "defaults")));
        if (Workload.RECOMMENDED) {
            settings.addAll(RECOMMENDED);
        }
        var template = SpringApplication.run(LettuceClient.class, settings.toArray(String[]::new)).getBean(StringRedisTemplate.class);
        var client = (RedisClusterClient) ((LettuceConnectionFactory) template.getConnectionFactory()).getNativeClient();
        if (Workload.RECOMMENDED && ((ClusterClientOptions) client.getOptions()).isValidateClusterNodeMembership()) {
            throw new IllegalStateException("the bean followRedirections has not taken effect");
        }

        Workload.repeat("write", n -> template.opsForList().rightPush(Workload.KEY, n));

        var commands = client.connect().sync();
        String sha = commands.scriptLoad(Workload.SCRIPT);
        var script = RedisScript.of(Workload.SCRIPT, Long.class);
        Workload.repeat("script", Workload.RECOMMENDED
                ? n -> template.execute(script, List.of(Workload.KEY))
                : n -> commands.evalsha(sha, ScriptOutputType.INTEGER, Workload.KEY));

        var subscription = client.connectPubSub();
        subscription.setNodeMessagePropagation(true);
        subscription.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void smessage(String channel, String message) {
                Workload.report("message", "ok", message);
            }
        });
        subscription.sync().ssubscribe(Workload.CHANNEL);
        if (Workload.RECOMMENDED) {
            // Lettuce reconnects to the old address. Repeating SSUBSCRIBE reaches the slot's new owner, and is harmless.
            Workload.repeat("subscribe", n -> subscription.async().ssubscribe(Workload.CHANNEL));
        }
    }
}
