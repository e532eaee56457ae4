import type { Scope } from '@corral/live-config';
import {
  type Acknowledgement,
  decodePreflightRequest,
  getSynced,
  type ReleaseNumbers,
  type ReportMasker,
} from '@corral/live-config/internal';
import type { HostingParts } from './end-record.js';

/** What a subscriber of the application says, without any secret that it may have been given. `known` is what it has acknowledged before. */
export async function maskedAcknowledgement(
  { client, reader }: HostingParts,
  masker: ReportMasker,
  { known, scope }: { readonly known: ReleaseNumbers | undefined; readonly scope: Scope },
  said: Acknowledgement,
): Promise<Acknowledgement> {
  const releases = [said, said.running, known].filter((each) => each !== undefined);
  const error = said.error && (await masker.mask(said.error, { scope, releases }));
  const { preflight } = said;
  if (preflight?.error === undefined) return { ...said, error };
  const znode = await getSynced(client, reader.paths(scope).preflight);
  const request = znode && decodePreflightRequest(znode.data);
  // The secrets of its candidate are no longer known, and its publisher no longer waits.
  if (request?.id !== preflight.id) return { ...said, error, preflight: undefined };
  const defaults = { namespace: scope.namespace };
  const candidates = [
    { scope: request.which === 'own' ? scope : defaults, documents: request.documents },
    { scope: defaults, documents: request.defaults?.documents ?? [] },
  ];
  return {
    ...said,
    error,
    preflight: { id: preflight.id, error: await masker.mask(preflight.error, { scope, releases, candidates }) },
  };
}
