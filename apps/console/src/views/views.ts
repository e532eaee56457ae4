import {
  mdiAccountMultipleOutline,
  mdiCalendarClock,
  mdiFileCog,
  mdiFileTree,
  mdiFlagOutline,
  mdiGraphOutline,
  mdiHistory,
  mdiKeyOutline,
  mdiLan,
  mdiServer,
  mdiServerNetwork,
  mdiSwapHorizontalCircleOutline,
  mdiViewColumnOutline,
  mdiViewDashboard,
} from '@mdi/js';
import { type ComponentType, lazy, type LazyExoticComponent } from 'react';
import { editsOnlyFlags, type Topic, useIdentity, useSees } from '../common/access/identity.js';
import type { ViewName } from '../view-names.js';

/** A view: one entry of the navigation, one folder, one chunk that is loaded when the view is opened. */
export interface View {
  readonly title: string;
  /** A path of @mdi/js. */
  readonly icon: string;
  /** The pages of the view: a component with `Route`s of wouter, whose paths begin behind the name of the view. */
  readonly pages: LazyExoticComponent<ComponentType>;
  /** Who sees it: users with a role on any of these; `everything`: admins of everything. Without it, all users. */
  readonly isAbout?: Topic;
}

/** The views in the order of the navigation, by the first part of their paths. */
export const VIEWS: { readonly [Name in ViewName | '']?: View } = {
  '': { title: 'Overview', icon: mdiViewDashboard, pages: lazy(() => import('./overview/pages.js')) },
  timeline: { title: 'Timeline', icon: mdiHistory, pages: lazy(() => import('./timeline/pages.js')) },
  services: {
    title: 'Services',
    icon: mdiServerNetwork,
    isAbout: ['services'],
    pages: lazy(() => import('./services/pages.js')),
  },
  calls: {
    title: 'Call map',
    icon: mdiGraphOutline,
    isAbout: ['services'],
    pages: lazy(() => import('./calls/pages.js')),
  },
  hosts: { title: 'Hosts', icon: mdiServer, pages: lazy(() => import('./hosts/pages.js')) },
  configuration: {
    title: 'Configuration',
    icon: mdiFileCog,
    isAbout: ['namespace'],
    pages: lazy(() => import('./configuration/pages.js')),
  },
  flags: {
    title: 'Flags',
    icon: mdiFlagOutline,
    isAbout: ['namespace'],
    pages: lazy(() => import('./flags/pages.js')),
  },
  failover: {
    title: 'Failover and locks',
    icon: mdiSwapHorizontalCircleOutline,
    isAbout: ['failover', 'locks'],
    pages: lazy(() => import('./failover/pages.js')),
  },
  jobs: { title: 'Jobs', icon: mdiCalendarClock, isAbout: ['locks'], pages: lazy(() => import('./jobs/pages.js')) },
  sharding: {
    title: 'Sharding',
    icon: mdiViewColumnOutline,
    isAbout: ['sharding'],
    pages: lazy(() => import('./sharding/pages.js')),
  },
  mesh: { title: 'Mesh', icon: mdiLan, isAbout: 'whole-namespace', pages: lazy(() => import('./mesh/pages.js')) },
  data: { title: 'Data', icon: mdiFileTree, isAbout: 'everything', pages: lazy(() => import('./data/pages.js')) },
  sessions: {
    title: 'Sessions',
    icon: mdiAccountMultipleOutline,
    isAbout: 'everything',
    pages: lazy(() => import('./sessions/pages.js')),
  },
  tokens: {
    title: 'Tokens',
    icon: mdiKeyOutline,
    isAbout: 'everything',
    pages: lazy(() => import('./tokens/pages.js')),
  },
};

/** The views that the user can do something with, by their names. */
export function useViews(): readonly (readonly [name: string, view: View])[] {
  const sees = useSees();
  const isFlagEditor = editsOnlyFlags(useIdentity());
  return Object.entries(VIEWS).filter(([name, { isAbout }]) =>
    isFlagEditor ? name === 'flags' : isAbout === undefined || sees(isAbout),
  );
}
