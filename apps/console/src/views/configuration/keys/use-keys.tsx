import { MultiSelect, Text } from '@mantine/core';
import { useMemo, useState } from 'react';
import { call } from '../../../common/api/call.js';
import type { KeyTable } from '../../../common/api/types.js';
import { type Answer, useAnswer } from '../../../common/api/use-answer.js';
import { useUrlState } from '../../../common/ui/use-url-state.js';
import { APPLICATION, type Scope } from '../scope.js';
import { useSubscribers } from '../use-scopes.js';

/** In a URL, this stands for the deliberate choice of no profile. */
export const NO_PROFILES = '-';

const REFRESH_MS = 15_000;

export interface KeysView extends Answer<KeyTable> {
  readonly profiles: readonly string[];
  /** The control with which the user chooses other profiles, and a note while a rollout runs. */
  readonly picker: React.ReactNode;
}

/** Reads the keys for the profiles in the URL. Without any, it takes the profiles that all running instances share. */
export function useKeys(scope: Scope, revision: string): KeysView {
  const subscribers = useSubscribers(scope)?.subscribers;
  const [chosen, choose] = useUrlState('profiles');
  // The default is taken once, so that the table does not change under the user when an instance starts.
  const [usual, setUsual] = useState<string>();
  if (usual === undefined && subscribers !== undefined) {
    const sets = [...new Set(subscribers.map(({ profiles }) => profiles.join()))];
    setUsual(sets.length === 1 ? sets[0] : '');
  }
  const text = chosen === NO_PROFILES ? '' : chosen.replaceAll(' ', '') || usual;
  const profiles = useMemo(() => (text ? text.split(',') : []), [text]);
  const rejections = [...new Set(subscribers?.flatMap(({ failed }) => failed?.error ?? []))].join();

  const answer = useAnswer(`${APPLICATION}/keys`, {
    path: scope,
    query: { profiles },
    isEnabled: text !== undefined,
    after: revision + rejections + subscribers?.length,
    // A replica declares its keys a moment after it has subscribed, and a deployment changes them without a release.
    refreshMs: REFRESH_MS,
  });
  const known = [...new Set([...(answer.data?.profiles ?? []), ...profiles])];
  const picker = known.length > 0 && (
    <MultiSelect
      aria-label="Profiles"
      placeholder={profiles.length === 0 ? 'No profile' : 'Profiles'}
      data={known}
      value={profiles}
      onChange={(next) => choose(next.join() || NO_PROFILES)}
      w={260}
    />
  );
  const note = answer.data?.rollingOut !== undefined && (
    <Text size="sm" c="dimmed" w="100%" style={{ order: 1 }}>
      These are the values of release {answer.data.release}, until the rollout has ended.
    </Text>
  );
  return {
    ...answer,
    profiles,
    picker: (
      <>
        {picker}
        {note}
      </>
    ),
  };
}

/** Returns the text of a key, with the mark for encryption before each secret. The platform audits the request. */
export async function revealKey(scope: Scope, key: string, profiles: readonly string[]): Promise<string> {
  const { text } = await call('post', `${APPLICATION}/keys/reveal`, { path: scope, body: { key, profiles } });
  return text;
}
