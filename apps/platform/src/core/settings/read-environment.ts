import type { ConfigurationProblem } from '@corral/primitives';
import type { WrittenValue } from '@corral/server-kit';
import { settings } from './setting.js';

const PREFIX = 'CORRAL_PLATFORM_';
const PLACE = 'environment';
/** OpenTelemetry's own variable, for every program of a machine. */
const OTLP_ENDPOINT = 'OTEL_EXPORTER_OTLP_ENDPOINT';
/** Kubernetes tells each pod about the services of its namespace. That of a service "corral-platform" begins with our prefix. */
const SERVICE_LINK_NAME = /_SERVICE_HOST$|_SERVICE_PORT(_|$)|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/;
const SERVICE_LINK_VALUE = /^(tcp|udp|sctp):\/\//;

/** What the environment says. A variable with our prefix that is no setting is a mistake, and told. */
export function readEnvironment(environment: NodeJS.ProcessEnv): {
  readonly values: readonly WrittenValue[];
  readonly problems: readonly ConfigurationProblem[];
} {
  const values: WrittenValue[] = [];
  const problems: ConfigurationProblem[] = [];
  const { [OTLP_ENDPOINT]: endpoint, OTEL_SDK_DISABLED: disabled } = environment;
  if (endpoint && disabled !== 'true') {
    values.push({ property: 'tracingEndpoint', value: endpoint, key: OTLP_ENDPOINT, place: PLACE });
  }
  for (const [key, text] of Object.entries(environment)) {
    if (!key.startsWith(PREFIX) || text === undefined) continue;
    if (SERVICE_LINK_NAME.test(key) || SERVICE_LINK_VALUE.test(text)) continue;
    const setting = settings.find(({ variable }) => variable === key);
    if (setting !== undefined) {
      values.push({
        property: setting.property,
        value: setting.fromText(text),
        key,
        place: PLACE,
      });
    } else {
      const sentence = `does not exist; allowed: ${settings.map(({ variable }) => variable).join(', ')}`;
      problems.push({ place: PLACE, key, sentence });
    }
  }
  return { values, problems };
}
