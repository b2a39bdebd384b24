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
                                .map(setting -> describe(config, setting))
                                .toList()))
                .toList();
    }

    private static SettingGroup.SettingView describe(NodeConfig config, Setting setting) {
        return new SettingGroup.SettingView(
                setting.name(),
                setting.isSecret() ? null : config.settings().text(setting),
                setting.defaultText(),
                config.settings().source(setting),
                setting.description(),
                !setting.isChangeable(),
                setting.choices().isEmpty() ? null : setting.choices(),
                null);
    }
}
