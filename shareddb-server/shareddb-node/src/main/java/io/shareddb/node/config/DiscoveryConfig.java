package io.shareddb.node.config;

import io.shareddb.cluster.member.PeerAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where nodes are found beside {@code PEERS}; at most one is there.
 *
 * @param dns a name with an address record for each node, and the port of their cluster APIs
 * @param flux an application whose instances are nodes
 * @param waits until a node of the cluster calls
 */
public record DiscoveryConfig(Optional<PeerAddress> dns, Optional<Flux> flux, boolean waits) {
    private static final String WAIT = "wait";
    private static final Pattern DNS = Pattern.compile("dns:[A-Za-z0-9._-]{1,253}(:[1-9]\\d{0,4})?");
    private static final Pattern FLUX = Pattern.compile("flux:[A-Za-z0-9][A-Za-z0-9._-]{0,62}(:[1-9]\\d{0,4})?");

    /**
     * A FluxOS application of nodes.
     *
     * @param port of the cluster APIs
     */
    public record Flux(FluxApplication application, int port) {}

    /** Whether nodes are found without {@code PEERS}. */
    boolean given() {
        return dns.isPresent() || flux.isPresent() || waits;
    }

    static DiscoveryConfig read(SettingReader reader) {
        int port = reader.advertisedClusterPort();
        boolean named = reader.given(Setting.DISCOVERY);
        Setting setting = named ? Setting.DISCOVERY : Setting.DB_APPNAME;
        if (named && reader.given(Setting.DB_APPNAME)) {
            reader.problem(Setting.DB_APPNAME, "no value, because DISCOVERY is set");
        }
        if (!named && !reader.given(Setting.DB_APPNAME)) {
            return new DiscoveryConfig(Optional.empty(), Optional.empty(), false);
        }
        String form = named ? reader.text(Setting.DISCOVERY) : "flux:" + reader.text(Setting.DB_APPNAME);
        if (form.equals(WAIT)) {
            return new DiscoveryConfig(Optional.empty(), Optional.empty(), true);
        }
        boolean dns = DNS.matcher(form).matches();
        if (!dns && !FLUX.matcher(form).matches()) {
            reader.problem(
                    setting,
                    named
                            ? "dns:NAME, dns:NAME:PORT, flux:APPLICATION, flux:APPLICATION:PORT or wait"
                            : "1 to 63 letters, digits, '.', '_' and '-'");
            return new DiscoveryConfig(Optional.empty(), Optional.empty(), false);
        }
        try {
            PeerAddress place = PeerAddress.parse(form.substring(form.indexOf(':') + 1), port);
            return dns
                    ? new DiscoveryConfig(Optional.of(place), Optional.empty(), false)
                    : new DiscoveryConfig(
                            Optional.empty(),
                            FluxApplication.of(reader, place.host())
                                    .map(application -> new Flux(application, place.port())),
                            false);
        } catch (IllegalArgumentException e) {
            reader.problem(setting, String.valueOf(e.getMessage()));
            return new DiscoveryConfig(Optional.empty(), Optional.empty(), false);
        }
    }
}
