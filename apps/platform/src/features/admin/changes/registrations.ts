import type { TimelineEvent } from '@corral/api';
import { Registry, type ServiceInstance } from '@corral/registry';
import { isServiceName } from '@corral/registry/internal';
import { inBatches } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { RegistryFeeds } from '../../registry/registry-feeds.js';
import type { ChangeView } from '../responses.js';

const SERVICES_MAX = 200;

/** Reads the instances that are currently registered. */
@Injectable()
export class Registrations {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly services: RegistryFeeds,
  ) {}

  /**
   * Returns the instances of the services that changed most recently. The number of services is limited, because an ensemble may have
   * thousands.
   */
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

/** The kinds of events that are listed as changes of instances. Drains are not among them, because the journal has those. */
export const INSTANCE_KINDS = [
  ...['registered', 'left', 'lost', 'replaced', 'revoked', 'gone'].map((what) => `instance.${what}`),
  'check',
];

/**
 * Converts events, given newest first, to changes. The registrations of the `present` instances are skipped: they are listed from the
 * registry already, because the timeline lags a little.
 */
export function instanceChanges(events: readonly TimelineEvent[], present: readonly ServiceInstance[]): ChangeView[] {
  const listed = new Set(present.map(({ address, id, service }) => `${service}/${id}/${address}`));
  return events.flatMap(({ address, atMs, kind, process, subject, text }) => {
    if (subject.kind !== 'service') return [];
    if (kind === 'instance.registered' && listed.delete(`${subject.name}/${process}/${address}`)) return [];
    // The text of an event is a sentence, while the text of a change follows its subject's name, so it starts in lower case.
    return [{ atMs, kind: subject.kind, name: subject.name, text: text.charAt(0).toLowerCase() + text.slice(1) }];
  });
}
