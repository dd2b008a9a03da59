package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads the memory limit of a pod's Redis container. During an in-place resize, the limit in the spec differs from the
 * applied limit in the status. The lower of the two is used, because the kubelet can apply the resize at any moment, or
 * never.
 */
final class MemoryLimitReader {
    private MemoryLimitReader() {}

    /**
     * Returns the limit in bytes, or 0 if there is no limit. If it is unclear which container runs Redis, the highest
     * limit is used, because sidecars are usually small.
     */
    static long read(Pod pod) {
        List<Container> all = pod.getSpec().getContainers();
        List<Container> servers = ListeningReader.servers(all);
        OptionalLong ofContainer = (servers.size() == 1 ? servers : all)
                .stream()
                        .flatMapToLong(container -> of(pod, container).stream())
                        .max();
        return LongStream.concat(ofContainer.stream(), limit(pod.getSpec().getResources()))
                .min()
                .orElse(0);
    }

    private static OptionalLong of(Pod pod, Container container) {
        LongStream applied = Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getContainerStatuses().stream())
                .filter(status -> Objects.equals(container.getName(), status.getName()))
                .map(ContainerStatus::getResources)
                .flatMapToLong(MemoryLimitReader::limit);
        return LongStream.concat(limit(container.getResources()), applied).min();
    }

    /** @param resources null if there are none */
    private static LongStream limit(ResourceRequirements resources) {
        return Optional.ofNullable(resources)
                .map(ResourceRequirements::getLimits)
                .map(limits -> limits.get("memory"))
                .stream()
                .mapToLong(quantity -> Quantity.getAmountInBytes(quantity).longValue())
                .filter(bytes -> bytes > 0);
    }
}
