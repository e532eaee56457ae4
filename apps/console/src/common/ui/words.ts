/** Puts counts, ids and places into words. */
import { path } from '../api/request.js';
import type { EventSubject } from '../api/types.js';

/** Where the console shows it. */
export function placeOf({ kind, name }: EventSubject): string {
  switch (kind) {
    case 'application': {
      const [namespace = '', application = '_defaults'] = name.split('/');
      return path`/configuration/${namespace}/${application}`;
    }
    case 'service':
      return path`/services/${name}`;
    case 'failover-group':
      return path`/failover/${name}`;
    case 'shard-group':
      return path`/sharding/${name}`;
    case 'job':
      return path`/jobs/${name}`;
    case 'host':
      return path`/hosts/${name}`;
    case 'server':
    case 'timeline':
      return '/';
    case 'session':
      return path`/sessions?session=${name}`;
    case 'znode':
      return path`/data?path=${name}`;
  }
}

/** A number with its noun: `1 member`, `3 members`. */
export const countOf = (count: number, noun: string, nouns = `${noun}s`): string =>
  `${count.toLocaleString('en')} ${count === 1 ? noun : nouns}`;

const UUID = /\b([0-9a-f]{8})-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g;

/** A text with its UUIDs cut to their first part, which tells them apart for people. */
export const shortenIds = (text: string): string => text.replace(UUID, '$1');
