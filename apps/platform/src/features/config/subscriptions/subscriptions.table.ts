import type { EffectiveDocument, PreflightQuestion, SoakQuestion, StoredDeclaration } from '@corral/api';
import {
  APPLICATION,
  type CachedRead,
  type Feature,
  NAME,
  type Operation,
  SCOPE_PATH,
  type Stream,
  theNamespace,
} from '@corral/api/internal';
import type { Scope } from '@corral/live-config';
import {
  AcknowledgementDto,
  DeclarationDto,
  EffectiveQuery,
  EffectiveReadQuery,
  FlagCountsDto,
  LeaveQuery,
  SubscriberQuery,
  SubscriptionQuery,
} from './inputs.js';

/** A subscriber of an application, by its name. */
export type SubscriberRef = Scope & { readonly instance: string };

const SUBSCRIBER = `${SCOPE_PATH}/subscribers/{instance}` as const;

/** A reader that acknowledges counts as a subscriber, which releases wait for. */
const subscribing = ({ acknowledge }: EffectiveQuery): string | undefined =>
  acknowledge === true ? 'subscribe' : undefined;

/** The operations with which an instance reads its configuration and, if it has no session, acknowledges each release. */
export interface SubscriptionOperations {
  readonly effective: CachedRead<Scope & EffectiveReadQuery, EffectiveDocument>;
  readonly watch: Stream<Scope & EffectiveQuery, EffectiveDocument>;
  readonly subscribe: Stream<SubscriberRef & SubscriptionQuery, EffectiveDocument | SoakQuestion | PreflightQuestion>;
  readonly acknowledge: Operation<SubscriberRef & AcknowledgementDto, void>;
  readonly declare: Operation<Scope & DeclarationDto, StoredDeclaration>;
  readonly reportFlags: Operation<Scope & FlagCountsDto, void>;
  readonly heartbeat: Operation<SubscriberRef & SubscriberQuery, void>;
  readonly leave: Operation<SubscriberRef & LeaveQuery, void>;
}

export const SUBSCRIPTIONS: Feature<SubscriptionOperations> = {
  name: 'subscriptions',
  tag: 'config',
  names: { namespace: NAME, application: APPLICATION, instance: NAME },
  operations: {
    effective: {
      id: 'getEffectiveConfig',
      summary: 'Get the effective configuration; with index, long-poll for a change',
      http: `GET ${SCOPE_PATH}/effective`,
      input: EffectiveReadQuery,
      answer: 'state',
      role: 'reader',
      on: theNamespace,
      viewersMayNot: subscribing,
    },
    watch: {
      id: 'watchConfig',
      summary: 'Server-sent events: the configuration now (event: config), then every new one',
      http: `GET ${SCOPE_PATH}/watch`,
      input: EffectiveQuery,
      events: ['config'],
      role: 'reader',
      on: theNamespace,
      viewersMayNot: subscribing,
    },
    subscribe: {
      id: 'subscribeToConfig',
      summary:
        'Server-sent events for a subscriber that also confirms soak times and answers preflights in its acknowledgements',
      http: `GET ${SUBSCRIBER}/events`,
      input: SubscriptionQuery,
      events: ['config', 'soak', 'preflight'],
      role: 'reader',
      on: theNamespace,
      viewersMayNot: 'subscribe',
    },
    acknowledge: {
      id: 'acknowledgeRelease',
      summary: 'Acknowledge or reject a release, as an instance that watches or polls with acknowledge',
      http: `POST ${SUBSCRIBER}/acknowledgement`,
      status: 204,
      input: AcknowledgementDto,
      report: 'body',
      role: 'reader',
      on: theNamespace,
      viewersMayNot: 'acknowledge releases',
      rate: 'reads',
    },
    declare: {
      id: 'declareKeys',
      summary:
        'Store the keys that a subscriber reads, and get the id to name in the abilities of its acknowledgements',
      http: `POST ${SCOPE_PATH}/declarations`,
      input: DeclarationDto,
      role: 'reader',
      on: theNamespace,
      viewersMayNot: 'declare keys',
      effect: 'idempotent',
      rate: 'reads',
    },
    reportFlags: {
      id: 'reportFlagCounts',
      summary: 'Add the evaluations of feature flags that a process has counted',
      http: `POST ${SCOPE_PATH}/flag-counts`,
      status: 204,
      input: FlagCountsDto,
      role: 'reader',
      on: theNamespace,
      viewersMayNot: 'report the use of flags',
      rate: 'reads',
    },
    heartbeat: {
      id: 'sendSubscriberHeartbeat',
      summary: 'Give a sign of life as a subscriber that watches with heartbeats; after 404, open the watch again',
      http: `POST ${SUBSCRIBER}/heartbeat`,
      status: 204,
      query: SubscriberQuery,
      role: 'reader',
      on: theNamespace,
      viewersMayNot: 'send heartbeats',
      rate: 'renewals',
    },
    leave: {
      id: 'endSubscription',
      summary: 'Leave as a subscriber, after the watch or the last poll has ended',
      http: `DELETE ${SUBSCRIBER}`,
      status: 204,
      input: LeaveQuery,
      role: 'reader',
      on: theNamespace,
      viewersMayNot: 'end subscriptions',
      rate: 'reads',
    },
  },
};
