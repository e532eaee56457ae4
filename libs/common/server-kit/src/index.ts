export { LineLogger, stdoutLineLogger } from './logging/line-logger.js';
export { NestLogger } from './logging/nest-logger.js';
export { IsDefined, Obeys, settingDecorators, ValidateNested } from './settings/decorators.js';
export { entriesOf, readSection } from './settings/read-section.js';
export { readSettingsFile } from './settings/read-settings-file.js';
export { applySettings, type WrittenValue, YamlSettings } from './settings/yaml-settings.js';
export { type StopSignal, stopSignalListener } from './stop-signals.js';
