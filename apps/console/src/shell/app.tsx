import { MantineProvider } from '@mantine/core';
import { ModalsProvider } from '@mantine/modals';
import { Notifications } from '@mantine/notifications';
import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { Router } from 'wouter';
import { asProblem } from '../common/api/problem.js';
import { Frame } from './frame.js';
import { SignedIn } from './signed-in.js';
import { readableColors, theme } from './theme.js';

const RETRIES_MAX = 2;

const queries = new QueryClient({
  defaultOptions: {
    // By default, a write that is made offline would be sent when the network returns.
    mutations: { networkMode: 'always' },
    queries: {
      networkMode: 'always',
      staleTime: 2_000,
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
