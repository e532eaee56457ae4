import { LastKnown } from '@corral/primitives';
import dns, { type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';

export const lastKnownAddresses = (): LastKnown<LookupAddress> =>
  new LastKnown({
    lookUp: (name, done) => dns.lookup(name, { all: true, hints: dns.ADDRCONFIG }, done),
    after: (ms, run) => setTimeout(run, ms).unref(),
  });

/** Returns a `lookup` for sockets, with a memory of its own. It answers with the last known addresses while the name servers are slow. */
export function lastKnownLookup(): LookupFunction {
  const known = lastKnownAddresses();
  return (name, { all }, done) =>
    known.addressesOf(name, (error, found) =>
      all === true ? done(error, found) : done(error, found[0]?.address ?? '', found[0]?.family),
    );
}
