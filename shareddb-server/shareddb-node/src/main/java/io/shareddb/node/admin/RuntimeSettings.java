package io.shareddb.node.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.netty.util.NetUtil;
import io.shareddb.api.admin.settings.ChangedSettings;
import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.api.admin.settings.EngineSettingsStore;
import io.shareddb.api.admin.settings.SettingsService;
import io.shareddb.api.admin.settings.StoredValues;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.node.config.ConfigException;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.SettingSources;
import io.shareddb.node.config.internal.StartupValues;
import io.shareddb.node.tls.CertificateWatcher;
import io.shareddb.node.tls.LoadedCertificate;
import io.shareddb.proxy.config.AddressAllowList;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's startup settings, combined with the cluster-wide changes made at runtime. The changes are stored on disk.
 * Thread-safe.
 */
public final class RuntimeSettings implements SettingsService {
    private static final Logger log = LoggerFactory.getLogger(RuntimeSettings.class);
    private static final String DOCUMENT = "settings";
    private static final Pattern INVALID_VALUE = Pattern.compile("(\\w+): .* \\(expected: (.*)\\)", Pattern.DOTALL);

    private final NodeConfig startupConfig;
    private final StartupValues startupValues;
    private final StateStore store;
    private final EngineSettingsStore engine;
    private final CertificateWatcher certificates;
    private final List<Consumer<NodeConfig>> listeners = new ArrayList<>(); // Guarded by this.
    private ChangedSettings changed; // Guarded by this.
    private NodeConfig current; // Guarded by this.

    /**
     * Loads the changes that were stored before this start.
     *
     * @param startupConfig the configuration with which this node was started
     */
    public RuntimeSettings(NodeConfig startupConfig, StateStore store, CertificateWatcher certificates) {
        this.startupConfig = startupConfig;
        this.startupValues = new StartupValues(startupConfig);
        this.store = store;
        this.engine = new EngineSettingsStore(store);
        this.certificates = certificates;
        this.changed = read(store);
        this.current = applyChanges(changed);
    }

    private static ChangedSettings read(StateStore store) {
        try {
            Optional<String> json = store.read(DOCUMENT);
            return json.isPresent()
                    ? ClusterJson.mapper().readValue(json.get(), ChangedSettings.class)
                    : ChangedSettings.NONE;
        } catch (StateException | JsonProcessingException e) {
            // The changes are not lost, because other nodes also store them.
            log.warn("cannot read the settings that were changed at runtime: {}", e.getMessage());
            return ChangedSettings.NONE;
        }
    }

    /**
     * Applies {@code changes} to the startup configuration. Skips settings that are unknown or invalid in this version.
     */
    private NodeConfig applyChanges(ChangedSettings changes) {
        NodeConfig config = startupConfig;
        for (Map.Entry<String, String> entry : changes.values().entrySet()) {
            try {
                config = config.with(Map.of(requireChangeable(entry.getKey()), entry.getValue()));
            } catch (ConfigException | ProblemException e) {
                log.warn("ignoring a cluster setting on this node: {}", e.getMessage());
            }
        }
        return config;
    }

    private static Setting requireChangeable(String name) {
        Setting setting = Setting.ofVariable(name)
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-such-setting",
                        "There is no setting " + name,
                        "Run 'shareddb setting list' or GET /v1/settings to list all settings."
                                + " 'shareddb engine-setting' changes those of the engine.")));
        if (!setting.isChangeable()) {
            throw new ProblemException(new Problem(
                    409,
                    "needs-restart",
                    setting + " cannot be changed at runtime",
                    setting + " is read only when a node starts",
                    "Change it in the node's environment or configuration file, and restart the node."));
        }
        return setting;
    }

    /** Returns the store for this node's small state documents. */
    public StateStore store() {
        return store;
    }

    /** Returns this node's copy of the cluster's engine settings. */
    public EngineSettingsStore engine() {
        return engine;
    }

    /**
     * Returns the settings for a backup or the archive, without secrets.
     *
     * @param replicated the engine settings that the engine replicates with its data
     */
    public Configuration configuration(Map<String, String> replicated) {
        return startupValues
                .describe(changed().values(), engine.values().setFor(StoredValues.ALL_NODES))
                .withReplicated(replicated)
                .withoutSecrets();
    }

    /** Applies and stores the settings of a rebuild. Every change in the new cluster supersedes them. Idempotent. */
    public void restore(RebuildPoint.Settings restored) {
        if (!restored.node().isEmpty()) {
            applyIfNewer(new ChangedSettings(0, 1, restored.node()));
        }
        engine.restore(restored.engine());
    }

    /** Returns the current configuration. */
    public synchronized NodeConfig current() {
        return current;
    }

    /**
     * Calls {@code listener} with the current configuration immediately, and again after each change. The listener must
     * not block.
     */
    public synchronized void onChange(Consumer<NodeConfig> listener) {
        listeners.add(listener);
        listener.accept(current);
    }

    @Override
    public List<SettingGroup> groups() {
        return listGroups(current());
    }

    @Override
    public synchronized ChangedSettings changed() {
        return changed;
    }

    @Override
    public synchronized ChangedSettings prepareChange(Map<String, Optional<String>> values, long epoch) {
        Map<String, String> changes = new HashMap<>(changed.values());
        Map<Setting, String> newValues = new EnumMap<>(Setting.class);
        values.forEach((name, value) -> {
            Setting setting = requireChangeable(name);
            changes.remove(setting.name());
            value.filter(text -> !text.isBlank()).ifPresent(text -> newValues.put(setting, text.strip()));
        });
        try {
            SettingSources standardized = startupConfig.with(newValues).settings();
            newValues.keySet().forEach(setting -> changes.put(setting.name(), standardized.text(setting)));
        } catch (ConfigException e) {
            throw new ProblemException(toProblem(e));
        }
        return new ChangedSettings(Math.max(epoch, changed.epoch()), changed.number() + 1, changes);
    }

    /** Reports all invalid values, and names the first setting as the invalid field. */
    private static Problem toProblem(ConfigException invalid) {
        Problem problem = Problem.badRequest(String.join("; ", invalid.problems()));
        Matcher first = INVALID_VALUE.matcher(invalid.problems().getFirst());
        return first.matches() ? problem.inField(first.group(1), first.group(2)) : problem;
    }

    @Override
    public synchronized void applyIfNewer(ChangedSettings newer) {
        if (!newer.isNewerThan(changed)) {
            return;
        }
        store.writeRecord(DOCUMENT, newer);
        changed = newer;
        current = applyChanges(newer);
        log.info("settings changed: {}", newer.values());
        listeners.forEach(listener -> listener.accept(current));
    }

    @Override
    public ClientAccess access() {
        NodeConfig config = current();
        String portList = String.join(", ", ports());
        List<ClientAccess.Rule> rules = new ArrayList<>();
        for (String address : config.access().allowedClients()) {
            rules.add(new ClientAccess.Rule(address, portList, address.startsWith("127.") ? "This machine" : ""));
        }
        config.access()
                .flux()
                .ifPresent(application -> rules.add(new ClientAccess.Rule(
                        application.name(), portList, "Machines on which this FluxOS application runs")));
        return new ClientAccess(
                rules, certificates.certificates().stream().map(this::describe).toList());
    }

    private ClientAccess.Certificate describe(LoadedCertificate certificate) {
        String name = certificate.name();
        return new ClientAccess.Certificate(
                Character.toUpperCase(name.charAt(0)) + name.substring(1),
                certificate.issuer(),
                certificate.expiresAt().toString(),
                certificates.state(certificate).name().toLowerCase(Locale.ROOT));
    }

    @Override
    public List<String> ports() {
        NodeConfig config = current();
        return List.of(
                String.valueOf(config.ports().client()),
                String.valueOf(config.ports().admin()));
    }

    @Override
    public Optional<String> findRule(String text) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(text);
        if (bytes == null) {
            throw new ProblemException(new Problem(
                            400,
                            "bad-address",
                            "\"" + text + "\" is not an address",
                            "address: " + text + " (expected: for example 10.0.4.31)")
                    .inField("address", "an IP address, such as 10.0.4.31"));
        }
        try {
            InetAddress address = InetAddress.getByAddress(bytes);
            return current().access().allowedClients().stream()
                    .filter(rule -> AddressAllowList.parse(rule).allows(address))
                    .findFirst();
        } catch (UnknownHostException e) {
            throw new IllegalStateException("invalid IP address length: " + bytes.length + " bytes", e);
        }
    }

    private List<SettingGroup> listGroups(NodeConfig config) {
        return Stream.of(Setting.Group.values())
                .map(group -> new SettingGroup(
                        group.title(),
                        Stream.of(Setting.values())
                                .filter(setting -> setting.group() == group)
                                .map(setting -> describe(config, setting))
                                .toList()))
                .toList();
    }

    private SettingGroup.SettingView describe(NodeConfig config, Setting setting) {
        return new SettingGroup.SettingView(
                setting.name(),
                setting.isSecret() ? null : config.settings().text(setting),
                config.settings().defaultText(setting),
                setting.isSecret() ? null : startupConfig.settings().text(setting),
                config.settings().source(setting),
                setting.description(),
                !setting.isChangeable(),
                setting.choices().isEmpty() ? null : setting.choices(),
                null);
    }
}
