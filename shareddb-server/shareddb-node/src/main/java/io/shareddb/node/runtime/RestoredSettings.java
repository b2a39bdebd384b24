package io.shareddb.node.runtime;

import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.node.admin.RuntimeSettings;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a new member of a rebuilt cluster the lost cluster's live settings, and reports them. Thread-safe. */
final class RestoredSettings {
    private static final Logger log = LoggerFactory.getLogger(RestoredSettings.class);

    private final RuntimeSettings settings;
    private final LocalNode local;
    private volatile boolean pending;

    RestoredSettings(RuntimeSettings settings, LocalNode local) {
        this.settings = settings;
        this.local = local;
        this.pending = settings.current().rebuild().isPresent() && !local.hasCreatedLog();
    }

    /** Returns whether a rebuild may still restrict the addresses of clients. */
    boolean isPending() {
        return pending;
    }

    /** Applies the settings in the plan, if there are any. The node must not have started its engine yet. */
    void apply(Membership plan, ClusterMonitor monitor) {
        Optional.ofNullable(plan.rebuild())
                .map(RebuildPoint::settings)
                .filter(_ -> !local.hasCreatedLog() && plan.member(local.id()).isPresent())
                .ifPresent(restored -> {
                    settings.restore(restored);
                    String summary = summarize(restored);
                    log.info("{}", summary);
                    restored.omissions().forEach(omission -> log.warn("{}", omission));
                    if (local.id().equals(plan.adopted())) {
                        String level = restored.omissions().isEmpty() ? "info" : "warn";
                        monitor.recordEvent("settings", level, null, summary, String.join(" ", restored.omissions()));
                    }
                });
        pending = false;
    }

    private static String summarize(RebuildPoint.Settings restored) {
        Map<String, String> all = new TreeMap<>(restored.node());
        all.putAll(restored.engine());
        return all.isEmpty()
                ? "The rebuild has restored no live settings"
                : all.entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .collect(Collectors.joining(", ", "The rebuild has restored ", ""));
    }
}
