/** The first part of each view's path. The platform serves the console at these paths, so that a link to a view can be opened. */
export const VIEW_NAMES = [
  'timeline',
  'services',
  'calls',
  'hosts',
  'configuration',
  'flags',
  'failover',
  'jobs',
  'sharding',
  'mesh',
  'data',
  'sessions',
  'tokens',
] as const;

/** The name of a view; the overview, at `/`, has none. */
export type ViewName = (typeof VIEW_NAMES)[number];
