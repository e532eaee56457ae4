import type { ConfigStoreOptions } from '../records/types.js';
import type { ConfigClient } from '../znodes/client-port.js';
import { ScopeReader } from '../znodes/scope-reader.js';
import { Collector } from './maintenance/collector.js';
import { PolicyStore } from './policy/policy-store.js';
import { ProposalStore } from './policy/proposal-store.js';
import type { PublisherInputs } from './publishing/publisher.js';
import { ReleaseCheck, type ReleaseCheckInputs } from './publishing/release-check.js';
import { ReleaseWriter } from './publishing/release-writer.js';
import { TimedProposals } from './schedule/timed-proposals.js';
import { checkStoreOptions } from './store-options.js';
import { Preflight } from './subscribers/preflight.js';
import { Subscribers } from './subscribers/subscribers.js';

export type StoreParts = PublisherInputs &
  ReleaseCheckInputs &
  Required<Pick<ConfigStoreOptions, 'clock'>> & { readonly timed: TimedProposals };

/** Checks the options of a store, and builds what every release goes through. */
export function storePartsOf(client: ConfigClient, options: ConfigStoreOptions): StoreParts {
  const { releasesRetained, root, ...settings } = checkStoreOptions(client, options);
  const { clock, keys } = settings;
  const reader = new ScopeReader(client, root);
  const subscribers = new Subscribers(client, reader, clock, keys);
  const proposals = new ProposalStore(client, reader, keys);
  return {
    ...settings,
    client,
    reader,
    subscribers,
    writer: new ReleaseWriter(client, reader, clock),
    check: new ReleaseCheck({ ...settings, client, reader }),
    collector: new Collector(client, reader, clock, releasesRetained),
    policies: new PolicyStore(client, reader.root),
    proposals,
    timed: new TimedProposals(client, reader.root, proposals, keys),
    preflight: new Preflight(client, reader, clock, subscribers),
  };
}
