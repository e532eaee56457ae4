import type { Me } from '@corral/platform/internal';
import { Center, Loader } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { type ReactNode, useEffect } from 'react';
import { IdentityContext } from '../common/access/identity.js';
import { onRefused, onTokenChange } from '../common/api/token.js';
import { useAnswer } from '../common/api/use-answer.js';
import { forgetLiveStates } from '../common/live/use-live.js';
import { ProblemNotice } from '../common/ui/problem-notice.js';
import { SignIn } from './sign-in.js';

/** Changed grants are noticed in this time. A revocation is noticed at once, because it fails the page's own requests. */
const REFRESH_MS = 15_000;

/** Asks the platform who is there, and for a token if the platform wants one. */
export function SignedIn({ children }: { readonly children: ReactNode }): React.JSX.Element {
  const queries = useQueryClient();
  const { data, problem, reload } = useAnswer<Me>('v1/me', { refreshMs: REFRESH_MS });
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
