import { AppShell, Burger, Center, Group, Loader } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { Suspense, useEffect } from 'react';
import { Route, Switch, useLocation } from 'wouter';
import { environment } from '../common/environment.js';
import { Empty } from '../common/ui/empty.js';
import { VIEWS } from '../views/views.js';
import { ConnectionState } from './connection-state.js';
import { EnvironmentMenu } from './environment-menu.js';
import { Logo } from './logo.js';
import { Navigation } from './navigation.js';
import { Palette, PaletteButton } from './palette.js';
import { UserMenu } from './user-menu.js';

const NOWHERE = <Empty title="Page not found">Choose a page from the navigation.</Empty>;

/** What stands around every view. */
export function Frame(): React.JSX.Element {
  const [isOpen, { toggle, close }] = useDisclosure();
  const [location] = useLocation();
  useEffect(close, [location, close]);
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
      <AppShell.Navbar p="xs">
        <Navigation />
      </AppShell.Navbar>
      <AppShell.Main>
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
      </AppShell.Main>
      <Palette />
    </AppShell>
  );
}
