import { formatHost } from '@corral/client/internal';
import type { ServiceInstance } from '@corral/registry';

/** One element of the response that Prometheus expects from an `http_sd_configs` URL. */
export interface TargetGroup {
  readonly targets: readonly string[];
  /** For relabeling, named `__meta_corral_*`. */
  readonly labels: Readonly<Record<string, string>>;
}

/** Labels with this prefix exist only during relabeling, so an instance cannot set `job` or the URL that is scraped. */
const PREFIX = '__meta_corral_';

/** `undefined` for an instance without a port. */
export function targetGroupOf(instance: ServiceInstance): TargetGroup | undefined {
  const { address, health, id, metadata, port, service, sslPort, status, tags, version, zone } = instance;
  const scraped = port ?? sslPort;
  if (scraped === undefined) return undefined;
  const facts = {
    ...{ service, id, address, port, ssl_port: sslPort, status, health, zone, version },
    // With a comma at both ends, `.*,primary,.*` matches a tag in any position.
    tags: tags && `,${tags.join(',')},`,
    ...Object.fromEntries(
      Object.entries(metadata).map(([key, text]) => [`metadata_${key.replaceAll(/\W/g, '_')}`, text]),
    ),
  };
  const labels: Record<string, string> = port === undefined ? { __scheme__: 'https' } : {};
  for (const [name, value] of Object.entries(facts)) if (value !== undefined) labels[PREFIX + name] = String(value);
  return { targets: [formatHost({ host: address, port: scraped })], labels };
}
