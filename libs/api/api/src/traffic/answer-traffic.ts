/** A platform asks for traffic with surveys, which the members pass on without writing anything. The question lists the ids of a sample. */
import type { Client } from '@corral/client';
import { answerSurveys } from '@corral/client/internal';
import type { Layout } from '@corral/registry/internal';
import type { InstanceRef, TrafficSource } from '../contract/registry/registry.js';

/** An id has no slash. */
export const TRAFFIC_ID_SEPARATOR = '/';

/** Each meter has one watch, although its program may register again and again. */
const registered = new WeakMap<TrafficSource, string>();

/** Lets an instance with a session report its traffic, for as long as its client lasts. */
export function answerTraffic(
  client: Client,
  layout: Layout,
  { id, service }: InstanceRef,
  meter: TrafficSource,
): void {
  const isAnswering = registered.has(meter);
  registered.set(meter, id);
  if (isAnswering) return;
  const answer = async (_subject: string, question: string): Promise<{ text: string; isFinal: boolean }> => {
    const asked = question.split(TRAFFIC_ID_SEPARATOR).filter((each) => each === registered.get(meter));
    return { text: JSON.stringify(asked.slice(0, 1).map((each) => [each, meter.read()])), isFinal: true };
  };
  const { signal } = new AbortController();
  // Without the watch, the instance is listed as silent.
  answerSurveys(client, { root: layout.service(service), channel: 'relays', answer, signal }).catch(() => undefined);
}
