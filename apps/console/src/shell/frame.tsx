import { AppShell, Burger, Center, Group, Loader } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { type ReactNode, Suspense, useEffect } from 'react';
import { Route, Switch, useLocation } from 'wouter';
import { useDoubt } from '../common/api/freshness.js';
import { environment } from '../common/environment.js';
import { Empty } from '../common/ui/empty.js';
import { VIEWS } from '../views/views.js';
import { ConnectionState, DoubtNotice } from './connection-state.js';
import { EnvironmentMenu } from './environment-menu.js';
import { Logo } from './logo.js';
import { Navigation } from './navigation.js';
import { PageBoundary } from './page-boundary.js';
import { Palette, PaletteButton } from './palette.js';
import { UserMenu } from './user-menu.js';

const NOWHERE = <Empty title="Page not found">Choose a page from the navigation.</Empty>;

/** What stands around every view. */
export function Frame(): React.JSX.Element {
  const [isOpen, { toggle, close }] = useDisclosure();
  const [location] = useLocation();
  useEffect(close, [location, close]);
  useEffect(() => void scrollTo(0, 0), [location]);
  const Overview = VIEWS['']?.pages;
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
                <Route path="/">{Overview && <Overview />}</Route>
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
