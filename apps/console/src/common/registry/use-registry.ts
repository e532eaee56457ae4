import type { CallGraph, HostList, LaneMember } from '../api/types.js';
import { type Answer, useAnswer } from '../api/use-answer.js';

const REFRESH_MS = 15_000;

/** Which service calls which. */
export const useCalls = (): Answer<CallGraph> => useAnswer('/v1/registry/calls', { refreshMs: REFRESH_MS });

const LANES_REFRESH_MS = 5_000;

/** The processes of all lanes. The list is empty until it is known. */
export const useLanes = (): readonly LaneMember[] =>
  useAnswer('/v1/registry/lanes', { refreshMs: LANES_REFRESH_MS }).data?.members ?? [];

const HOSTS_REFRESH_MS = 5_000;

/** The hosts that have instances, or have lost some lately. */
export const useHosts = (): Answer<HostList> => useAnswer('/v1/overview/hosts', { refreshMs: HOSTS_REFRESH_MS });
