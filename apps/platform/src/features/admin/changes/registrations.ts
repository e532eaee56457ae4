import type { TimelineEvent } from '@corral/api';
import { Registry, type ServiceInstance } from '@corral/registry';
import { isServiceName } from '@corral/registry/internal';
import { Injectable } from '@nestjs/common';
import { inBatches } from '../../../core/in-batches.js';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { RegistryFeeds } from '../../registry/registry-feeds.js';
import type { ChangeView } from '../responses.js';

const SERVICES_MAX = 200;

/** The instances that are registered now. */
@Injectable()
export class Registrations {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly services: RegistryFeeds,
  ) {}

  /** Of the services whose instances changed last: an ensemble may have thousands. */
  async recent(signal: AbortSignal): Promise<readonly ServiceInstance[]> {
    const services = await this.#changedLast((await this.registry.services({ signal })).filter(isServiceName), signal);
    const instances = services.map((service) =>
      this.services.during(service, signal, async ({ state }) => [...(state?.instances.values() ?? [])]),
    );
    return (await Promise.all(instances)).flat();
  }

  async #changedLast(services: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    if (services.length <= SERVICES_MAX) return services;
    const dated = await inBatches(services, async (service) => {
      const stat = await this.ensemble.client.exists(this.registry.layout.service(service), { signal });
      return { service, zxid: stat?.pzxid ?? 0 };
    });
    return dated
      .sort((a, b) => b.zxid - a.zxid)
      .slice(0, SERVICES_MAX)
      .map(({ service }) => service);
  }
}

export function registrationChange({ address, id, port, registeredAtMs, service }: ServiceInstance): ChangeView {
  const place = port === undefined ? address : `${address}:${port}`;
  return { atMs: registeredAtMs, kind: 'service', name: service, text: `instance ${id} registered at ${place}` };
}

/** Drains are in the journal. */
export const INSTANCE_KINDS = [
  ...['registered', 'left', 'lost', 'replaced', 'revoked', 'gone'].map((what) => `instance.${what}`),
  'check',
];

/** Events, newest first, as changes. The timeline lags a little, so present registrations are listed already, and are not repeated. */
export function instanceChanges(events: readonly TimelineEvent[], present: readonly ServiceInstance[]): ChangeView[] {
  const listed = new Set(present.map(({ address, id, service }) => `${service}/${id}/${address}`));
  return events.flatMap(({ address, atMs, kind, process, subject, text }) => {
    if (subject.kind !== 'service') return [];
    if (kind === 'instance.registered' && listed.delete(`${subject.name}/${process}/${address}`)) return [];
    // The text of an event is a sentence, and that of a change continues its subject's name.
    return [{ atMs, kind: subject.kind, name: subject.name, text: text.charAt(0).toLowerCase() + text.slice(1) }];
  });
}
