package io.shareddb.server.management;

import io.shareddb.api.settings.SettingGroup;
import io.shareddb.server.config.NodeConfig;
import io.shareddb.server.config.Setting;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All settings of a node as people read them. Stateless. */
final class SettingList {
    private SettingList() {}

    /** Settings that follow each other in {@link Setting}, by their last one. */
    private record Group(String name, Setting last) {}

    private static final List<Group> GROUPS = List.of(
            new Group("Node", Setting.DATA_DIR),
            new Group("Accounts", Setting.INIT_DB_NAME),
            new Group("Addresses", Setting.ADVERTISE_HOST),
            new Group("Cluster", Setting.CLIENT_APPNAME),
            new Group("Storage", Setting.DISK_REFUSE),
            new Group("Backups", Setting.BACKUP_S3_SECRET_KEY),
            new Group("Clients", Setting.LEADER_WAIT),
            new Group("Limits for clients", Setting.ENGINE_IDLE_TIMEOUT),
            new Group("Engine", Setting.ENGINE_CACHE),
            new Group("Messages", Setting.LOG_FORMAT));

    static List<SettingGroup> of(NodeConfig config) {
        List<SettingGroup> groups = new ArrayList<>();
        Iterator<Setting> all = EnumSet.allOf(Setting.class).iterator();
        for (Group group : GROUPS) {
            List<Setting> settings = new ArrayList<>();
            do {
                settings.add(all.next());
            } while (!settings.contains(group.last()));
            groups.add(new SettingGroup(
                    group.name(),
                    settings.stream().map(setting -> one(config, setting)).toList()));
        }
        return groups;
    }

    private static SettingGroup.One one(NodeConfig config, Setting setting) {
        return new SettingGroup.One(
                setting.name(),
                setting.secret() ? null : config.settings().text(setting),
                setting.defaultText(),
                config.settings().source(setting),
                setting.meaning(),
                !setting.changeable(),
                options(setting),
                null);
    }

    private static @Nullable List<String> options(Setting setting) {
        return switch (setting) {
            case DB_ACCOUNTS -> List.of("engine", "operator");
            case LEADER_SYNC -> List.of("log", "engine");
            case NODE_KIND -> List.of("full", "replica", "witness");
            case CLIENT_TLS -> List.of("require", "prefer", "off");
            case READ_CONSISTENCY -> List.of("eventual", "session", "node", "strong");
            case STALE_READS -> List.of("refuse", "allow");
            case LOG_LEVEL -> List.of("ERROR", "WARN", "INFO", "DEBUG");
            case CHECK_REPAIR,
                    CLUSTER_TLS,
                    AUTH_MASTER_ONLY,
                    SECRETS_BY_ADDRESS,
                    METRICS_LOGIN,
                    BACKUP_VERIFY,
                    HISTORY_STATEMENTS -> List.of("true", "false");
            default -> null;
        };
    }
}
