/** Decorators that declare one setting each: where files write it, how its text is read, and what is allowed. */
import type { SettingRule } from '@corral/primitives';
import { settingDecorators } from '@corral/server-kit';

/** Where a setting stands in each kind of file. */
export interface SettingPlace {
  /** Its key in zoo.cfg. Apache's system properties are accepted with and without their prefix `zookeeper.`. */
  readonly zooCfg: string;
  /** Its place in corral.yaml, with dots between the levels. */
  readonly yaml: string;
}

/** A declared setting. */
export interface Setting extends SettingPlace, SettingRule {
  /** The property of CoordinatorSettings, with a dot before that of a group. */
  readonly property: string;
  /** Error messages do not repeat its value. */
  readonly secret: boolean;
}

/** All settings, in the order of their declaration. */
export const settings: Setting[] = [];

export const { AddressSetting, ChoiceSetting, FlagSetting, IntegerSetting, SecretSetting, TextSetting, WordsSetting } =
  settingDecorators<SettingPlace>((place, rule, property, secret) =>
    settings.push({ ...place, ...rule, property, secret }),
  );
