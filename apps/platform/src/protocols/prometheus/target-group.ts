import { formatHost } from '@corral/client/internal';
import type { ServiceInstance } from '@corral/registry';
import { isHttpsPort, namedPort } from '@corral/registry/internal';

/** One element of the response that Prometheus expects from an `http_sd_configs` URL. */
export interface TargetGroup {
  readonly targets: readonly string[];
  /** The labels for relabeling, which are named `__meta_corral_*`. */
  readonly labels: Readonly<Record<string, string>>;
}

/** Labels with this prefix exist only during relabeling, so an instance cannot set `job` or the URL that is scraped. */
const PREFIX = '__meta_corral_';

/** Returns the target of an instance, or `undefined` if it lacks the named port, or has no port at all. */
export function targetGroupOf(instance: ServiceInstance, portName?: string): TargetGroup | undefined {
  const { address, health, id, metadata, port, ports = {}, service, sslPort, status, tags, version, zone } = instance;
  const scraped = portName === undefined ? (port ?? sslPort) : namedPort(instance, portName);
  if (scraped === undefined) return undefined;
  const facts = {
    service,
    id,
    address,
    port,
    ssl_port: sslPort,
    status,
    health,
    zone,
    version,
    // With a comma at both ends, `.*,primary,.*` matches a tag in any position.
    tags: tags && `,${tags.join(',')},`,
    ...Object.fromEntries(Object.entries(ports).map(([name, each]) => [`port_${name.replaceAll('-', '_')}`, each])),
    ...Object.fromEntries(
      Object.entries(metadata).map(([key, text]) => [`metadata_${key.replaceAll(/\W/g, '_')}`, text]),
    ),
  };
  const isTls = portName === undefined ? port === undefined : isHttpsPort(instance, portName);
  const labels: Record<string, string> = isTls ? { __scheme__: 'https' } : {};
  for (const [name, value] of Object.entries(facts)) if (value !== undefined) labels[PREFIX + name] = String(value);
  return { targets: [formatHost({ host: address, port: scraped })], labels };
}
