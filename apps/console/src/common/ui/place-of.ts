import type { EventSubject } from '@corral/platform/internal';
import { path } from '../api/request.js';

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
