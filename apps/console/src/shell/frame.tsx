import {
  ActionIcon,
  Alert,
  AppShell,
  Badge,
  Burger,
  Button,
  Center,
  Group,
  Loader,
  Menu,
  NavLink,
  Text,
  useMantineColorScheme,
} from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { mdiAccountCircle, mdiBookOpenVariant, mdiLogout, mdiThemeLightDark } from '@mdi/js';
import { useQueryClient } from '@tanstack/react-query';
import { Component, type ReactNode, Suspense, useEffect, useRef } from 'react';
import { Link, Redirect, Route, Switch, useLocation, useRoute } from 'wouter';
import { editsOnlyFlags, useIdentity } from '../common/access/identity.js';
import { type Doubt, useDoubt } from '../common/api/freshness.js';
import { setToken } from '../common/api/token.js';
import { environment } from '../common/environment.js';
import { Empty } from '../common/ui/empty.js';
import { Icon } from '../common/ui/icon.js';
import { describeDuration } from '../common/ui/time.js';
import { useViews, type View, VIEWS } from '../views/views.js';
import { EnvironmentMenu } from './environment-menu.js';
import { Logo } from './logo.js';
import { Palette, PaletteButton } from './palette.js';

const NOWHERE = <Empty title="Page not found">Choose a page from the navigation.</Empty>;

/** What stands around every view. */
export function Frame(): React.JSX.Element {
  const [isOpen, { toggle, close }] = useDisclosure();
  const [location] = useLocation();
  useEffect(close, [location, close]);
  useEffect(() => void scrollTo(0, 0), [location]);
  const Overview = VIEWS['']?.pages;
  const isFlagEditor = editsOnlyFlags(useIdentity());
  return (
    <AppShell
      header={{ height: 52 }}
      navbar={{ width: 210, breakpoint: 'sm', collapsed: { mobile: !isOpen } }}
      padding={{ base: 'sm', sm: 'lg' }}
    >
      <AppShell.Header
        style={
          environment.name === undefined
            ? {}
            : { borderBottom: `3px solid var(--mantine-color-${environment.color}-6)` }
        }
      >
        <Group h="100%" px="md" justify="space-between" wrap="nowrap">
          <Group gap="sm" wrap="nowrap" miw={0}>
            <Burger opened={isOpen} onClick={toggle} hiddenFrom="sm" size="sm" aria-label="Navigation" />
            <Logo isShort={environment.name !== undefined} />
            <EnvironmentMenu />
          </Group>
          <Group gap="xs" wrap="nowrap">
            <ConnectionState />
            <PaletteButton />
            <UserMenu />
          </Group>
        </Group>
      </AppShell.Header>
      <AppShell.Navbar p="xs" style={{ overflowY: 'auto' }}>
        <Navigation />
      </AppShell.Navbar>
      <AppShell.Main>
        <UnlessInDoubt>
          <PageBoundary key={location.split('/')[1]}>
            <Suspense fallback={<Center p="xl" children={<Loader aria-label="Loading" />} />}>
              <Switch>
                {Object.entries(VIEWS).map(([name, { pages: Pages }]) =>
                  name === '' ? null : (
                    <Route key={name} path={`/${name}`} nest>
                      <Pages />
                    </Route>
                  ),
                )}
                <Route path="/">{isFlagEditor ? <Redirect to="/flags" replace /> : Overview && <Overview />}</Route>
                <Route>{NOWHERE}</Route>
              </Switch>
            </Suspense>
          </PageBoundary>
        </UnlessInDoubt>
      </AppShell.Main>
      <Palette />
    </AppShell>
  );
}

/** Green means confirmed, so a page in doubt loses its colours. */
function UnlessInDoubt({ children }: { readonly children: ReactNode }): React.JSX.Element {
  const doubt = useDoubt();
  return (
    <>
      {doubt && <DoubtNotice doubt={doubt} />}
      <div style={doubt && { filter: 'grayscale(1)' }}>{children}</div>
    </>
  );
}

const causeOf = ({ problem }: Doubt): string =>
  problem === undefined
    ? 'reconnecting'
    : problem.kind === 'ensemble-away'
      ? 'ensemble unreachable'
      : 'platform unreachable';

/** Says whether what the page shows is the present state. */
function ConnectionState(): React.JSX.Element {
  const doubt = useDoubt();
  const queries = useQueryClient();
  const hasOutage = doubt?.problem !== undefined;
  // What was read before an outage is read again after it.
  useEffect(
    () =>
      hasOutage ? () => void queries.invalidateQueries({ predicate: ({ meta }) => !meta?.['isPosted'] }) : undefined,
    [hasOutage, queries],
  );
  return (
    <Badge variant={doubt ? 'filled' : 'dot'} color={doubt ? 'red' : 'teal'}>
      {doubt ? 'not live' : 'live'}
    </Badge>
  );
}

function DoubtNotice({ doubt }: { readonly doubt: Doubt }): React.JSX.Element {
  const age = describeDuration(Math.max(1000, Date.now() - doubt.sinceMs));
  return (
    <Alert color="red" mb="md" role="alert" title={`Not confirmed for ${age}: ${causeOf(doubt)}`}>
      This is the last known state. Do not act on it
      {doubt.problem && '; changes are refused until the connection returns'}.
    </Alert>
  );
}

/** The views. */
function Navigation(): React.JSX.Element {
  return (
    <nav aria-label="Views">
      {useViews().map(([name, view]) => (
        <Entry key={name} name={name} view={view} />
      ))}
    </nav>
  );
}

function Entry({ name, view: { icon, title } }: { readonly name: string; readonly view: View }): React.JSX.Element {
  const [isActive] = useRoute(name === '' ? '/' : `/${name}/*?`);
  return (
    <NavLink
      component={Link}
      href={`/${name}`}
      label={title}
      leftSection={<Icon path={icon} />}
      active={isActive}
      aria-current={isActive ? 'page' : undefined}
      style={{ borderRadius: 'var(--mantine-radius-sm)' }}
    />
  );
}

/** Keeps the shell when a page cannot be loaded or shown. React offers this only to a class. */
class PageBoundary extends Component<{ readonly children: ReactNode }, { readonly error?: Error }> {
  override state: { readonly error?: Error } = {};

  static getDerivedStateFromError(error: Error): { error: Error } {
    return { error };
  }

  override render(): ReactNode {
    return this.state.error === undefined ? this.props.children : <Failure error={this.state.error} />;
  }
}

/** A browser remembers that a script has failed to load, so only a reload brings the page back after an outage. */
function Failure({ error }: { readonly error: Error }): React.JSX.Element {
  const hasOutage = useDoubt()?.problem?.status === 0;
  const hadOutage = useRef(false);
  useEffect(() => {
    if (hadOutage.current && !hasOutage) location.reload();
    hadOutage.current = hasOutage;
  }, [hasOutage]);
  return (
    <Alert color="red" title="This page could not be shown" role="alert">
      <Text size="sm" mb="xs" style={{ overflowWrap: 'anywhere' }}>
        {hasOutage ? 'It appears when the platform answers again.' : error.message}
      </Text>
      <Button size="xs" variant="default" disabled={hasOutage} onClick={() => location.reload()}>
        Reload
      </Button>
    </Alert>
  );
}

/** Who is signed in, the theme, and the way out. */
function UserMenu(): React.JSX.Element {
  const { isAuthenticated, name } = useIdentity();
  const { toggleColorScheme } = useMantineColorScheme();
  return (
    <Menu position="bottom-end" width={230}>
      <Menu.Target>
        <ActionIcon variant="default" size="lg" aria-label="Account and settings">
          <Icon path={mdiAccountCircle} />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Label>{isAuthenticated ? `Signed in as ${name}` : 'Authentication is off'}</Menu.Label>
        <Menu.Item leftSection={<Icon path={mdiThemeLightDark} />} onClick={toggleColorScheme}>
          Toggle theme
        </Menu.Item>
        <Menu.Item component="a" href="docs" leftSection={<Icon path={mdiBookOpenVariant} />}>
          API
        </Menu.Item>
        {isAuthenticated && (
          <Menu.Item leftSection={<Icon path={mdiLogout} />} onClick={() => setToken(undefined)}>
            Sign out
          </Menu.Item>
        )}
      </Menu.Dropdown>
    </Menu>
  );
}
