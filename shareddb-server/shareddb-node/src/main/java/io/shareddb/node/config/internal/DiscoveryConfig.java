package io.shareddb.node.config.internal;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.node.config.Setting;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The source of nodes in addition to {@code PEERS}. At most one source is set.
 *
 * @param dns a DNS name with one address record per node, and the nodes' cluster port
 * @param flux a Flux application whose instances are the nodes
 * @param passive whether this node waits until a member of the cluster contacts it
 */
public record DiscoveryConfig(Optional<PeerAddress> dns, Optional<Flux> flux, boolean passive) {
    private static final String WAIT = "wait";
    private static final Pattern DNS = Pattern.compile("dns:[A-Za-z0-9._-]{1,253}(:[1-9]\\d{0,4})?");
    private static final Pattern FLUX = Pattern.compile("flux:[A-Za-z0-9][A-Za-z0-9._-]{0,62}(:[1-9]\\d{0,4})?");

    /**
     * A FluxOS application whose instances are nodes.
     *
     * @param port the nodes' cluster port
     */
    public record Flux(FluxApplication application, int port) {}

    /** Returns whether a discovery method other than {@code PEERS} is configured. */
    boolean isEnabled() {
        return dns.isPresent() || flux.isPresent() || passive;
    }

    static DiscoveryConfig read(SettingReader reader) {
        int port = reader.advertisedClusterPort();
        boolean hasDiscoverySetting = reader.isSet(Setting.DISCOVERY);
        Setting setting = hasDiscoverySetting ? Setting.DISCOVERY : Setting.DB_APPNAME;
        if (hasDiscoverySetting && reader.isSet(Setting.DB_APPNAME)) {
            reader.addProblem(Setting.DB_APPNAME, "no value, because DISCOVERY is set");
        }
        if (!hasDiscoverySetting && !reader.isSet(Setting.DB_APPNAME)) {
            return new DiscoveryConfig(Optional.empty(), Optional.empty(), false);
        }
        String spec = hasDiscoverySetting ? reader.text(Setting.DISCOVERY) : "flux:" + reader.text(Setting.DB_APPNAME);
        if (spec.equals(WAIT)) {
            return new DiscoveryConfig(Optional.empty(), Optional.empty(), true);
        }
        boolean dns = DNS.matcher(spec).matches();
        if (!dns && !FLUX.matcher(spec).matches()) {
            reader.addProblem(
                    setting,
                    hasDiscoverySetting
                            ? "dns:NAME, dns:NAME:PORT, flux:APPLICATION, flux:APPLICATION:PORT or wait"
                            : "1 to 63 letters, digits, '.', '_' and '-'");
            return new DiscoveryConfig(Optional.empty(), Optional.empty(), false);
        }
        try {
            PeerAddress address = PeerAddress.parse(spec.substring(spec.indexOf(':') + 1), port);
            return dns
                    ? new DiscoveryConfig(Optional.of(address), Optional.empty(), false)
                    : new DiscoveryConfig(
                            Optional.empty(),
                            FluxApplication.of(reader, address.host())
                                    .map(application -> new Flux(application, address.port())),
                            false);
        } catch (IllegalArgumentException e) {
            reader.addProblem(setting, String.valueOf(e.getMessage()));
            return new DiscoveryConfig(Optional.empty(), Optional.empty(), false);
        }
    }
}
