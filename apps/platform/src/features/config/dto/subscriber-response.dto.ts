import type { Subscriber, SubscriberList } from '@corral/api';
import type { SubscriberInfo } from '@corral/live-config/internal';
import { whole, flag, list, map, optional, part, record, text } from '../../../core/openapi/schema.js';

const release = whole("The application's release", { example: 12 });
const defaultsRelease = whole("The release of the namespace's defaults", { example: 3 });

export const subscriberList = record<SubscriberList>('SubscriberList', "Who runs with an application's configuration", {
  release: whole('The current release', { example: 12 }),
  subscribers: list(
    'Those that are alive',
    record<Subscriber>('Subscriber', 'A live subscriber, as it last reported', {
      instanceId: text('Who it is', { example: 'pricing-1' }),
      profiles: list('Its profiles; the last one wins', text('A profile', { example: 'production' })),
      labels: map('What rollouts select by', text('A value'), { example: { zone: 'eu' } }),
      release,
      defaultsRelease,
      failed: optional(
        part<NonNullable<SubscriberInfo['failed']>>('The release that it refused', {
          release,
          defaultsRelease,
          error: text('Reason', { example: 'discount.percent must be at most 50' }),
        }),
      ),
      owner: optional(text('The token with which it watches; only the same one can acknowledge for it')),
      lags: flag('Whether it runs with neither the current release nor the one that is being rolled out'),
    }),
  ),
});
