import { ActionIcon, Tooltip } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { Spotlight, spotlight, type SpotlightActionData } from '@mantine/spotlight';
import { mdiCalendarClock, mdiMagnify, mdiServer, mdiServerNetwork, mdiTune } from '@mdi/js';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { path } from '../common/api/request.js';
import { useAnswer } from '../common/api/use-answer.js';
import { Icon } from '../common/ui/icon.js';
import { useViews } from '../views/views.js';

const FOUND_MAX = 12;
const TYPING_MS = 200;
const KEY_SEARCH = 'keys';

/** Opens the command palette with the mouse. */
export function PaletteButton(): React.JSX.Element {
  return (
    <Tooltip label="Go to … (Ctrl K)">
      <ActionIcon variant="default" size="lg" onClick={spotlight.open} aria-label="Go to">
        <Icon path={mdiMagnify} />
      </ActionIcon>
    </Tooltip>
  );
}

/** The lists are read anew whenever the palette opens. */
function usePlaces(openCount: number): SpotlightActionData[] {
  const [, navigate] = useLocation();
  const [isOpened, after] = [openCount > 0, { after: openCount }];
  const { data } = useAnswer('/v1/registry/services', after);
  const hosts = useAnswer('/v1/overview/hosts', { ...after, isEnabled: isOpened }).data?.hosts ?? [];
  const jobs = useAnswer('/v1/jobs', { ...after, isEnabled: isOpened }).data?.jobs ?? [];
  const entriesOf = (
    description: string,
    icon: string,
    view: string,
    names: readonly string[],
  ): SpotlightActionData[] =>
    names.map((name) => ({
      id: `${view}-${name}`,
      label: name,
      description,
      leftSection: <Icon path={icon} />,
      onClick: () => navigate(path`/${view}/${name}`),
    }));
  return [
    ...entriesOf('Service', mdiServerNetwork, 'services', data?.services ?? []),
    ...entriesOf(
      'Host',
      mdiServer,
      'hosts',
      hosts.map(({ host }) => host),
    ),
    ...entriesOf(
      'Job',
      mdiCalendarClock,
      'jobs',
      jobs.map(({ name }) => name),
    ),
  ];
}

/** A match in the name comes before one in the description. The search for keys matches every text, so it comes last. */
function matching(query: string, entries: readonly object[]): SpotlightActionData[] {
  const has = (text = ''): boolean => text.toLowerCase().includes(query.trim().toLowerCase());
  const rankOf = ({ id, label }: SpotlightActionData): number => (id === KEY_SEARCH ? 2 : Number(!has(label)));
  return (entries as SpotlightActionData[])
    .filter(({ description, label }) => has(label) || has(description))
    .sort((a, b) => rankOf(a) - rankOf(b));
}

function selectFirstOnEnter({ currentTarget, key }: React.KeyboardEvent<HTMLElement>): void {
  if (key !== 'Enter' || currentTarget.querySelector('[data-action][data-selected]') !== null) return;
  currentTarget.querySelector<HTMLElement>('[data-action]')?.click();
}

/** Goes to a view, service, application or instance: Ctrl K, or a slash. */
export function Palette(): React.JSX.Element {
  const [, navigate] = useLocation();
  const [openCount, setOpenCount] = useState(0);
  const places = usePlaces(openCount);
  const views = useViews().map(([name, { icon, title }]) => ({
    id: `view-${name}`,
    label: title,
    leftSection: <Icon path={icon} />,
    onClick: () => navigate(`/${name}`),
  }));
  const [query, setQuery] = useState('');
  const [text] = useDebouncedValue(query.trim(), TYPING_MS);
  const found = useAnswer('/v1/overview/search', { query: { text }, isEnabled: text !== '' });
  const matches = (found.data?.matches ?? []).map(({ kind, name, id = '', address = '' }) => ({
    id: `${kind}-${name}-${id}`,
    label: kind === 'application' ? name : id,
    description: kind === 'application' ? 'Configuration' : `Instance of ${name} at ${address}`,
    leftSection: <Icon path={kind === 'application' ? mdiTune : mdiServer} />,
    onClick: () => navigate(kind === 'application' ? `/configuration/${name}` : path`/services/${name}?instance=${id}`),
  }));
  const keySearch = {
    id: KEY_SEARCH,
    label: `Find ${query.trim()} in keys and values`,
    leftSection: <Icon path={mdiMagnify} />,
    onClick: () => navigate(path`/configuration?search=${query.trim()}`),
  };
  return (
    <Spotlight
      query={query}
      onQueryChange={setQuery}
      onSpotlightOpen={() => setOpenCount((count) => count + 1)}
      actions={[...views, ...places, ...matches, ...(found.data === undefined ? [] : [keySearch])]}
      filter={matching}
      shortcut={['mod + K', '/']}
      limit={views.length + FOUND_MAX}
      highlightQuery
      // The results of a search arrive after the typing, when no entry is selected any more.
      onKeyDown={selectFirstOnEnter}
      nothingFound="No matches"
      searchProps={{
        placeholder: 'Service, host, job, application, key, instance or address',
        'aria-label': 'Go to',
        leftSection: <Icon path={mdiMagnify} />,
      }}
    />
  );
}
