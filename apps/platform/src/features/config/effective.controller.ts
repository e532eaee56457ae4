import type { Scope } from '@corral/live-config';
import { Controller, Get, Query, Res } from '@nestjs/common';
import { ApiOperation } from '../../core/openapi/api.decorators.js';
import type { HttpReply } from '../../transport/http/exchange.js';
import { RespondsWithEvents, RespondsWithState } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApiScope, SCOPE_PATH } from './api-scope.decorator.js';
import type { FeedTarget } from './config-feeds.js';
import { ConfigService } from './config.service.js';
import { EffectiveQuery } from './dto/queries.dto.js';
import { checkSubscriber, resumeFrom } from './hosted-watch.js';
import { ScopeParam, targetOfScope } from './scope.decorator.js';

/** What an instance of an application sees: all levels merged, now and whenever it changes. */
@ApiScope()
@Controller(SCOPE_PATH)
export class EffectiveController {
  constructor(private readonly config: ConfigService) {}

  @Get('effective')
  @Serves(ConfigService, 'effective')
  @ApiOperation({ summary: 'Get the effective configuration; with index, long-poll for a change' })
  @RespondsWithState('EffectiveConfiguration', 'Merged values and documents')
  async effective(
    @ScopeParam() scope: Scope,
    @Query() query: EffectiveQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    const { acknowledge = false, index } = query;
    if (acknowledge && index !== undefined) call.checkRoom();
    call.send(await this.config.effective(call, targetOf(scope, query), acknowledge, call.longPoll(query)));
  }

  @Get('watch')
  @Serves(ConfigService, 'watch')
  @ApiOperation({ summary: 'Server-sent events: the configuration now (event: config), then every new one' })
  @RespondsWithEvents(
    { config: 'EffectiveConfiguration' },
    'The configuration, and every new one for as long as the stream is open',
  )
  watch(@ScopeParam() scope: Scope, @Query() query: EffectiveQuery, @Res() { call }: HttpReply): Promise<void> {
    const { acknowledge = false, index } = query;
    // A caller without room for its stream does not become a subscriber either.
    if (acknowledge) call.checkRoom();
    const lastSeen = call.lastSeen ?? index;
    const subscribing = acknowledge ? { isResuming: lastSeen !== undefined } : undefined;
    return this.config.watch(call, targetOf(scope, query), subscribing, ({ feed, registration }) =>
      call.sendEvents(
        feed,
        registration === undefined ? lastSeen : resumeFrom(registration, lastSeen),
        registration?.lost,
      ),
    );
  }
}

function targetOf(scope: Scope, { acknowledge, profiles, instance, labels, secrets }: EffectiveQuery): FeedTarget {
  const { namespace, application } = targetOfScope(scope);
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
