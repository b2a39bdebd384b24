package io.shareddb.node.member;

import io.shareddb.cluster.discovery.CachedDiscovery;
import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.discovery.DnsDirectory;
import io.shareddb.cluster.discovery.FluxInstances;
import io.shareddb.cluster.discovery.FluxPeers;
import io.shareddb.cluster.discovery.StaticPeers;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.node.config.ClusterConfig;
import io.shareddb.node.config.DiscoveryConfig.Flux;
import io.shareddb.node.config.FluxApplication;
import io.shareddb.node.lifecycle.Cleanup;
import io.shareddb.proxy.mysql.auth.ClientAddresses;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Creates the configured sources of peer addresses and client addresses. Stateless. */
public final class Peers {
    private static final Duration ASK_DNS = Duration.ofSeconds(2);
    private static final Duration ASK_FOR_NODES = Duration.ofSeconds(10);
    private static final Duration ASK_FOR_CLIENTS = Duration.ofMinutes(1);

    private Peers() {}

    /** Returns a discovery that combines the static peer list with the configured DNS and Flux lookups. */
    public static Discovery discovery(ClusterConfig config, Cleanup cleanup) {
        List<Discovery> all = new ArrayList<>(List.of(new StaticPeers(Set.copyOf(config.peers()))));
        Optional<PeerAddress> dns = config.discovery().dns();
        dns.ifPresent(name -> all.add(new CachedDiscovery(
                new DnsDirectory(name.host(), name.port(), InetAddress::getAllByName), ASK_DNS, System::nanoTime)));
        Optional<Flux> flux = config.discovery().flux();
        flux.ifPresent(nodes -> all.add(new FluxPeers(
                cleanup.add("nodes' application", instances(nodes.application(), ASK_FOR_NODES)), nodes.port())));
        return () -> all.stream().flatMap(each -> each.addresses().stream()).collect(Collectors.toSet());
    }

    /** Returns a filter that accepts the addresses of the machines on which instances of {@code application} run. */
    public static ClientAddresses clients(FluxApplication application, Cleanup cleanup) {
        FluxInstances instances = cleanup.add("clients' application", instances(application, ASK_FOR_CLIENTS));
        return address -> instances.addresses().contains(address);
    }

    private static FluxInstances instances(FluxApplication application, Duration period) {
        return FluxInstances.of(application.api(), application.name(), period);
    }
}
