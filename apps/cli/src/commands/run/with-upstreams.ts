import { loadUpstreams, RunFailedError, type RunSettings, type UpstreamSpec } from '@corral/run';
import type { RemoteApi } from '@corral/api';
import type { Client } from '@corral/client';
import { type Logger, messageOf } from '@corral/primitives';
import { newProcessIdentity } from '@corral/recipes';
import { openPorts } from '@corral/sdk/internal';
import { preferSpeed } from '../../start/program.js';

/** Listens on the ports of `--upstream` from before the program starts until it has stopped. @throws RunFailedError */
export async function withUpstreams(
  specs: readonly UpstreamSpec[],
  { caller, command, config, incarnation, localCopy: directory, region, timing }: RunSettings,
  { logger, ...connection }: ({ readonly api: RemoteApi } | { readonly client: Client }) & { readonly logger: Logger },
  run: (incarnation: string, msSincePreview: () => number) => Promise<number>,
): Promise<number> {
  const identity = newProcessIdentity({});
  const own = { ...caller, incarnation: incarnation ?? identity.incarnation };
  const registry = { caller: own, region, ...(directory !== undefined && { localCopy: { directory } }) };
  const upstreams = new (await loadUpstreams()).Upstreams(
    await openPorts(
      { ...connection, registry, config: config && { namespace: config.namespace, application: config.application } },
      identity,
      logger,
    ),
    logger,
  );
  preferSpeed();
  try {
    for (const spec of specs) {
      await upstreams.add(spec).catch((error: unknown) => {
        throw new RunFailedError(`--upstream ${spec.name}: ${messageOf(error)}`);
      });
    }
    return await run(own.incarnation, () => upstreams.previewCalls.msSinceLast);
  } finally {
    await upstreams.close(command === undefined ? timing.stopTimeoutMs : 0);
  }
}
