import { useQueries } from '@tanstack/react-query';
import { useMemo } from 'react';
import type { ApplicationSummary, ServiceInstance, Subscriber, SubscriberList } from '../../common/api/types.js';
import { readOf, useAnswer } from '../../common/api/use-answer.js';

const REFRESH_MS = 5_000;

export interface ServiceConfiguration {
  /** Those that have the name of the service, in any namespace; `undefined` until they are read. */
  readonly applications: readonly ApplicationSummary[] | undefined;
  /** For each application. */
  readonly lists: readonly (SubscriberList | undefined)[];
  /** The namespaces in which the service has subscribers, or all those of `applications` while it has none. */
  readonly namespaces: readonly string[];
  readonly subscriberOf: (instance: ServiceInstance) => Subscriber | undefined;
}

const combine = (results: readonly { data: SubscriberList | undefined }[]): ServiceConfiguration['lists'] =>
  results.map(({ data }) => data);

export function useConfiguration(service: string): ServiceConfiguration {
  const { data } = useAnswer('/v1/overview/applications', { refreshMs: REFRESH_MS });
  const applications = data?.applications.filter(({ application }) => application === service);
  const queries = (applications ?? []).map(({ namespace }) => {
    const path = { namespace, application: service };
    const read = readOf('/v1/config/namespaces/{namespace}/applications/{application}/subscribers', { path });
    return { ...read, refetchInterval: REFRESH_MS, retry: false };
  });
  const lists = useQueries({ queries, combine });
  const subscriberOf = useMemo(() => {
    const all = lists.flatMap((list) => list?.subscribers ?? []);
    const byRun = new Map(all.map((each) => [each.incarnation, each]));
    const byName = new Map(all.map((each) => [each.instanceId, each]));
    // What an earlier run of the process reported says nothing about this one.
    return ({ id, incarnation }: ServiceInstance) =>
      incarnation === undefined ? byName.get(id) : byRun.get(incarnation);
  }, [lists]);
  const named = applications?.map(({ namespace }) => namespace) ?? [];
  const followed = named.filter((_namespace, i) => (lists[i]?.subscribers.length ?? 0) > 0);
  return { applications, lists, namespaces: followed.length > 0 ? followed : named, subscriberOf };
}
