import {
  Alert,
  Anchor,
  Button,
  Center,
  Divider,
  Group,
  Loader,
  Paper,
  PasswordInput,
  Stack,
  Text,
  Title,
} from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { type ReactNode, useEffect, useState } from 'react';
import { IdentityContext } from '../common/access/identity.js';
import { provider, redirectToProvider, signInFailure } from '../common/api/openid.js';
import type { Problem } from '../common/api/problem.js';
import { currentToken, onRefused, onTokenChange, setToken } from '../common/api/token.js';
import { useAnswer } from '../common/api/use-answer.js';
import { forgetLiveStates } from '../common/live/use-live.js';
import { ProblemNotice } from '../common/ui/problem-notice.js';
import { EnvironmentMenu } from './environment-menu.js';
import { Logo } from './logo.js';

/** Changed grants are noticed in this time. A revocation is noticed at once, because it fails the page's own requests. */
const REFRESH_MS = 15_000;

/** Asks the platform who is there, and for a token if the platform wants one. */
export function SignedIn({ children }: { readonly children: ReactNode }): React.JSX.Element {
  const queries = useQueryClient();
  const { data, problem, reload } = useAnswer('/v1/me', { refreshMs: REFRESH_MS });
  useEffect(
    () =>
      onTokenChange(() => {
        forgetLiveStates();
        void queries.resetQueries();
      }),
    [queries],
  );
  useEffect(
    () => onRefused(() => void queries.refetchQueries({ queryKey: ['v1/me'] }, { cancelRefetch: false })),
    [queries],
  );
  if (problem?.status === 401 || problem?.status === 403) return <SignIn problem={problem} />;
  if (data !== undefined) return <IdentityContext value={data}>{children}</IdentityContext>;
  return (
    <Center mih="100vh" p="md" component="main">
      {problem === undefined ? <Loader aria-label="Loading" /> : <ProblemNotice problem={problem} retry={reload} />}
    </Center>
  );
}

/** Asks for a token. `problem` says why the last one did not do. */
function SignIn({ problem }: { readonly problem: Problem }): React.JSX.Element {
  const [text, setText] = useState('');
  const wasRefused = currentToken() !== undefined;
  return (
    <Center mih="100vh" p="md" component="main">
      <Paper withBorder p="xl" maw={420} w="100%">
        <form
          onSubmit={(event) => {
            event.preventDefault();
            // A chat tool may add invisible characters, which no header can hold.
            setToken(text.replaceAll(/[^!-~]/g, ''));
          }}
        >
          <Stack>
            <Group justify="space-between">
              <Logo />
              <EnvironmentMenu />
            </Group>
            <Title order={1} size="h4">
              Sign in
            </Title>
            {provider !== undefined && <SingleSignOn issuer={provider.issuer} />}
            <PasswordInput
              label="Token"
              description="An admin issues one on the page Tokens, or with corral token issue. If the platform has a token file instead, append to it the output of: corral token create NAME --role reader --namespace '*' --services '*'"
              error={wasRefused ? problem.message : undefined}
              value={text}
              onChange={(event) => setText(event.currentTarget.value)}
              autoComplete="current-password"
              data-autofocus
              required
            />
            <Button type="submit" variant={provider === undefined ? 'filled' : 'default'} disabled={text.trim() === ''}>
              Sign in
            </Button>
            <Text size="xs" c="dimmed">
              The token is stored only for this tab.{' '}
              <Anchor href="docs" underline="always">
                API documentation
              </Anchor>
            </Text>
          </Stack>
        </form>
      </Paper>
    </Center>
  );
}

function SingleSignOn({ issuer }: { readonly issuer: string }): React.JSX.Element {
  const [failure, setFailure] = useState(signInFailure);
  const redirect = (): void => {
    redirectToProvider().catch((error: Error) => setFailure(`cannot use ${issuer}: ${error.message}`));
  };
  return (
    <>
      {failure !== undefined && <Alert color="red">Sign-in failed: {failure}</Alert>}
      <Button onClick={redirect}>Continue with {new URL(issuer).host}</Button>
      <Divider label="or" />
    </>
  );
}
