import { createTheme, type CSSVariablesResolver, MantineProvider, Tabs } from '@mantine/core';
import { ModalsProvider } from '@mantine/modals';
import { Notifications } from '@mantine/notifications';
import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { Router } from 'wouter';
import { NewSecret } from '../common/access/new-secret.js';
import { asProblem } from '../common/api/problem.js';
import { UNSEEN_MS_MAX } from '../common/api/freshness.js';
import { Frame } from './frame.js';
import { SignedIn } from './signed-in.js';
import tabs from './tabs.module.css';

const RETRIES_MAX = 2;

const queries = new QueryClient({
  defaultOptions: {
    // By default, a write that is made offline would be sent when the network returns.
    mutations: { networkMode: 'always' },
    queries: {
      networkMode: 'always',
      staleTime: 2_000,
      gcTime: UNSEEN_MS_MAX,
      retry: (failures, error) => failures < RETRIES_MAX && asProblem(error).isTemporary,
    },
  },
});

/** The console. `root` is the path at which it is served, without a slash at its end. */
export function App({ root }: { readonly root: string }): React.JSX.Element {
  return (
    <MantineProvider theme={theme} cssVariablesResolver={readableColors} defaultColorScheme="auto">
      <QueryClientProvider client={queries}>
        <Notifications position="bottom-right" />
        <NewSecret />
        <Router base={root}>
          <SignedIn>
            <ModalsProvider>
              <Frame />
            </ModalsProvider>
          </SignedIn>
        </Router>
      </QueryClientProvider>
    </MantineProvider>
  );
}

/** Colours, sizes and defaults of all components. */
const theme = createTheme({
  primaryColor: 'cyan',
  primaryShade: 9,
  autoContrast: true,
  defaultRadius: 'sm',
  cursorType: 'pointer',
  fontFamily: 'system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", "Liberation Sans", sans-serif',
  fontFamilyMonospace: 'ui-monospace, "SF Mono", Menlo, Consolas, "Liberation Mono", monospace',
  headings: { fontWeight: '600' },
  components: { Tabs: Tabs.extend({ classNames: { tab: tabs['tab'] ?? '' } }) },
});

/** Mantine's own texts of these kinds have too little contrast (WCAG 2, level AA). */
const readableColors: CSSVariablesResolver = () => ({
  variables: {},
  light: {
    '--mantine-color-dimmed': '#5c636a',
    '--mantine-color-placeholder': '#6c737a',
    '--mantine-color-teal-light-color': '#066649',
    '--mantine-color-yellow-light-color': '#7c4a03',
  },
  dark: {
    '--mantine-color-dimmed': '#a6a7ab',
    // The notices of a page stand back behind its content.
    '--mantine-color-yellow-light': '#3a2e10',
    '--mantine-color-yellow-light-color': '#ffe066',
    '--mantine-color-red-light': '#401d1d',
    '--mantine-color-red-light-color': '#ffa8a8',
  },
});
