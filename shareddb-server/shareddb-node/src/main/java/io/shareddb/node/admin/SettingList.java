package io.shareddb.node.admin;

import io.shareddb.api.admin.settings.SettingGroup;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.node.config.Setting;
import java.util.List;
import java.util.stream.Stream;

/** Lists all settings of a node by group, for display. Stateless. */
final class SettingList {
    private SettingList() {}

    static List<SettingGroup> of(NodeConfig config) {
        return Stream.of(Setting.Group.values())
                .map(group -> new SettingGroup(
                        group.title(),
                        Stream.of(Setting.values())
                                .filter(setting -> setting.group() == group)
                                .map(setting -> one(config, setting))
                                .toList()))
                .toList();
    }

    private static SettingGroup.One one(NodeConfig config, Setting setting) {
        return new SettingGroup.One(
                setting.name(),
                setting.secret() ? null : config.settings().text(setting),
                setting.defaultText(),
                config.settings().source(setting),
                setting.meaning(),
                !setting.changeable(),
                setting.choices().isEmpty() ? null : setting.choices(),
                null);
    }
}
