export { LineLogger, stdoutLineLogger } from './logging/line-logger.js';
export { NestLogger } from './logging/nest-logger.js';
export { applySettings, type WrittenValue } from './settings/apply-settings.js';
export { Obeys, settingDecorators } from './settings/decorators.js';
export { entriesOf, readSection } from './settings/read-section.js';
export { readSettingsFile } from './settings/read-settings-file.js';
export { IsDefined, ValidateNested } from './settings/validation.js';
export { YamlSettings } from './settings/yaml-settings.js';
export { type StopSignal, stopSignalListener } from './stop-signals.js';
