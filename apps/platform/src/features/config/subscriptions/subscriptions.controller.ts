import { APPLICATION, applicationOf, invalidField, NAME, nameInPath } from '@corral/api/internal';
import type { Scope } from '@corral/live-config';
import {
  Body,
  Controller,
  createParamDecorator,
  Delete,
  type ExecutionContext,
  Get,
  Post,
  Query,
  Req,
  Res,
} from '@nestjs/common';
import { PathName } from '../../../core/input/path-name.decorator.js';
import { ApiOperation, ApiParam, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../../transport/http/exchange.js';
import {
  RespondsWithEvents,
  RespondsWithNothing,
  RespondsWithState,
} from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type { FeedTarget } from './config-feeds.js';
import { checkSubscriber, resumeFrom } from './hosted-watch.js';
import {
  AcknowledgementDto,
  EffectiveQuery,
  EffectiveReadQuery,
  LeaveQuery,
  SubscriberQuery,
  SubscriptionQuery,
} from './inputs.js';
import { type Subscribing, SubscriptionsService } from './subscriptions.service.js';

const ScopeParam = createParamDecorator((_: unknown, context: ExecutionContext) => {
  const { namespace = '', application = '' } = context.switchToHttp().getRequest<HttpRequest>().params;
  return {
    namespace: nameInPath('namespace', namespace, NAME),
    application: nameInPath('application', application, APPLICATION),
  };
});

/** What an instance of an application sees: all levels merged, now and whenever it changes. */
@ApiTags('config')
@ApiParam({ name: 'namespace', schema: { type: 'string' }, example: 'shop' })
@ApiParam({ name: 'application', schema: { type: 'string' }, example: 'pricing' })
@Controller('v1/config/namespaces/:namespace/applications/:application')
export class SubscriptionsController {
  constructor(private readonly config: SubscriptionsService) {}

  @Get('effective')
  @Serves(SubscriptionsService, 'effective')
  @ApiOperation({
    operationId: 'getEffectiveConfig',
    summary: 'Get the effective configuration; with index, long-poll for a change',
  })
  @RespondsWithState('EffectiveConfiguration', 'Merged values and documents')
  async effective(
    @ScopeParam() scope: Scope,
    @Query() query: EffectiveReadQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    const { acknowledge = false, earlier, index } = query;
    if (earlier !== undefined) {
      if (acknowledge || index !== undefined)
        throw invalidField('query.earlier', 'must not be combined with index or acknowledge');
      return call.send(await this.config.earlier(call, targetOf(scope, query), earlier));
    }
    if (acknowledge && index !== undefined) call.checkRoom();
    call.send(
      await this.config.effective(call, targetOf(scope, query), subscribingOf(query, index), call.longPoll(query)),
    );
  }

  @Get('watch')
  @Serves(SubscriptionsService, 'watch')
  @ApiOperation({
    operationId: 'watchConfig',
    summary: 'Server-sent events: the configuration now (event: config), then every new one',
  })
  @RespondsWithEvents(
    { config: 'EffectiveConfiguration' },
    'The configuration, and every new one for as long as the stream is open',
  )
  watch(@ScopeParam() scope: Scope, @Query() query: EffectiveQuery, @Res() { call }: HttpReply): Promise<void> {
    const { acknowledge = false, index } = query;
    // A caller without room for its stream does not become a subscriber either.
    if (acknowledge) call.checkRoom();
    const lastSeen = call.lastSeen ?? index;
    return this.config.watch(call, targetOf(scope, query), subscribingOf(query, lastSeen), ({ feed, registration }) =>
      call.sendEvents(
        feed,
        registration === undefined ? lastSeen : resumeFrom(registration, lastSeen),
        registration?.lost,
      ),
    );
  }

  @Get('subscribers/:instance/events')
  @Serves(SubscriptionsService, 'watch')
  @ApiOperation({
    operationId: 'subscribeToConfig',
    summary:
      'Server-sent events for a subscriber that also confirms soak times and answers preflights in its acknowledgements',
  })
  @ApiParam({ name: 'instance', schema: { type: 'string' }, example: 'pricing-1' })
  @RespondsWithEvents(
    { config: 'EffectiveConfiguration', soak: 'SoakQuestion', preflight: 'PreflightQuestion' },
    'The configuration and every new one, and what the subscriber is asked',
  )
  subscribe(
    @ScopeParam() scope: Scope,
    @PathName('instance') instance: string,
    @Query() { heartbeats, host, incarnation, ...query }: SubscriptionQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    call.checkRoom();
    const { lastSeen } = call;
    const subscribing = { isResuming: lastSeen !== undefined, incarnation, host, heartbeats, confirms: true };
    return this.config.watch(call, targetOf(scope, { ...query, instance }), subscribing, ({ feed, registration }) =>
      call.sendEvents(feed, resumeFrom(registration!, lastSeen), registration!.lost),
    );
  }

  @Post('subscribers/:instance/acknowledgement')
  @Serves(SubscriptionsService, 'acknowledge')
  @ApiOperation({
    operationId: 'acknowledgeRelease',
    summary: 'Acknowledge or reject a release, as an instance that watches or polls with acknowledge',
  })
  @ApiParam({ name: 'instance', schema: { type: 'string' }, example: 'pricing-1' })
  @RespondsWithNothing('Recorded; publishers that wait for the release are notified')
  acknowledge(
    @ScopeParam() scope: Scope,
    @PathName('instance') instance: string,
    @Body() input: AcknowledgementDto,
    @Req() { call }: HttpRequest,
  ): Promise<void> {
    return this.config.acknowledge(call, applicationOf(scope), instance, input);
  }

  @Post('subscribers/:instance/heartbeat')
  @Serves(SubscriptionsService, 'heartbeat')
  @ApiOperation({
    operationId: 'sendSubscriberHeartbeat',
    summary: 'Give a sign of life as a subscriber that watches with heartbeats; after 404, open the watch again',
  })
  @ApiParam({ name: 'instance', schema: { type: 'string' }, example: 'pricing-1' })
  @RespondsWithNothing('The subscriber stays present')
  heartbeat(
    @ScopeParam() scope: Scope,
    @PathName('instance') instance: string,
    @Query() query: SubscriberQuery,
    @Req() { call }: HttpRequest,
  ): Promise<void> {
    return this.config.heartbeat(call, applicationOf(scope), instance, query);
  }

  @Delete('subscribers/:instance')
  @Serves(SubscriptionsService, 'leave')
  @ApiOperation({
    operationId: 'endSubscription',
    summary: 'Leave as a subscriber, after the watch or the last poll has ended',
  })
  @ApiParam({ name: 'instance', schema: { type: 'string' }, example: 'pricing-1' })
  @RespondsWithNothing('The subscriber has left, or was not present')
  leave(
    @ScopeParam() scope: Scope,
    @PathName('instance') instance: string,
    @Query() query: LeaveQuery,
    @Req() { call }: HttpRequest,
  ): Promise<void> {
    return this.config.leave(call, applicationOf(scope), instance, query);
  }
}

function subscribingOf(
  { acknowledge, heartbeats, host, incarnation }: EffectiveQuery,
  lastSeen: string | undefined,
): Subscribing | undefined {
  return acknowledge === true ? { isResuming: lastSeen !== undefined, incarnation, host, heartbeats } : undefined;
}

function targetOf(scope: Scope, { acknowledge, profiles, instance, labels, secrets }: EffectiveQuery): FeedTarget {
  const { namespace, application } = applicationOf(scope);
  const target: FeedTarget = {
    namespace,
    application,
    profiles: profiles ?? [],
    instanceId: instance,
    labels: labels === undefined ? {} : Object.fromEntries(labels.map(splitLabel)),
    masksSecrets: secrets === 'masked' || undefined,
  };
  if (acknowledge === true) checkSubscriber(target, 'query.instance');
  return target;
}

function splitLabel(label: string): [string, string] {
  const colon = label.indexOf(':');
  return [label.slice(0, colon), label.slice(colon + 1)];
}
