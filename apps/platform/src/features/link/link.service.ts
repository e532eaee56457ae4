/**
 * The platform's side of the link. When each role of a process resumes on a connection of its own, a restart of the servers causes more
 * retries than they can answer. So a process sends one message with its whole state, and cannot ask again before it has its answer.
 *
 * The invariant is that what a platform remembers of a process is only a cache: any platform can answer any message, and an answer may be
 * lost. A platform therefore acts only for a message that it holds, and never sends a view that is older than the message's revisions.
 *
 * `ProcessLink` decides when to answer. `LinkLeases`, `LinkFollow` and `FollowReports` pass the parts of a message to the operations of
 * the single routes, which `FollowKinds` names, unless `SharedFollows` can serve them. `ResumeQueue` bounds how many processes open their watches at once, and
 * `BytesInFlight` how many get a large answer at once. A message comes as a long poll, or through `LinkSockets`.
 */
import { type InputClass, invalidField, LINK, type LinkMessageDto, type LinkOperations } from '@corral/api/internal';
import { isSameJson } from '@corral/primitives';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { OpenStreams } from '../../core/limits/open-streams.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call } from '../../core/operations/call.js';
import { InstanceLeases } from '../registry/instance-leases.js';
import { TrafficReports } from '../registry/traffic/traffic-reports.js';
import { BytesInFlight } from './bytes-in-flight.js';
import { FollowKinds } from './follow-kinds.js';
import { ProcessLink, type Reply } from './process-link.js';
import { ResumeQueue } from './resume-queue.js';

/** The beginning of a message as Corral's clients write it. The rest of the text stays the same while a process is at rest. */
const HEAD = /^\{"process": ?"([\w-]+)", ?"sequence": ?([1-9]\d{0,14}),/;

/** Returns the validated follows that `given` repeats. After each stored report, a process repeats them with only `isReported` added. */
function repeatedFollows(last: LinkMessageDto['follows'], given: unknown): Pick<LinkMessageDto, 'follows'> | undefined {
  if (isSameJson(last, given)) return { follows: last };
  if (last === undefined || !Array.isArray(given)) return undefined;
  const follows = last.map((each, i) =>
    (given[i] as typeof each)?.isReported === true ? { ...each, isReported: true } : each,
  );
  return isSameJson(follows, given) ? { follows } : undefined;
}

@Injectable()
export class LinkService extends ApiService<LinkOperations> {
  @Inject(InstanceLeases) private readonly leases!: InstanceLeases;
  @Inject(TrafficReports) private readonly traffic!: TrafficReports;
  @Inject(BytesInFlight) private readonly inFlight!: BytesInFlight;
  readonly #links = new Map<string, ProcessLink>();

  protected readonly operations: Served<LinkOperations> = {
    exchange: (message, { call }) => {
      call.checkConnected();
      const link = this.#linkFor(message, call);
      const head = HEAD.exec(call.bodyText ?? '')?.[0];
      if (head !== undefined) link.validated = { rest: call.bodyText!.slice(head.length), message };
      return link.exchange(message, call);
    },
  };

  constructor(
    ensemble: Ensemble,
    private readonly kinds: FollowKinds,
    private readonly queue: ResumeQueue,
    private readonly streams: OpenStreams,
  ) {
    super(LINK, ensemble);
  }

  /** Serves a message that has come on a socket. @throws ProblemError */
  hold(message: LinkMessageDto, call: Call, reply: Reply, isRepeated: boolean): void {
    this.authorize(call, 'exchange', message);
    this.#linkFor(message, call).hold(message, call, reply, isRepeated);
  }

  /** Returns the message in a text that differs from its process's last one only in the sequence number, without parsing it. */
  repeatedIn(text: string): LinkMessageDto | undefined {
    const head = HEAD.exec(text);
    const known = head === null ? undefined : this.#links.get(head[1]!)?.validated;
    if (known === undefined || known.rest !== text.slice(head![0].length)) return undefined;
    return { ...known.message, sequence: Number(head![2]) };
  }

  /** Parts that a process repeats with another wait or urgency are taken from its last message instead of being validated again. */
  override readBody(inputClass: InputClass, body: unknown): LinkMessageDto {
    const { follows, instances, ...head } = (body ?? {}) as LinkMessageDto;
    const last = this.#links.get(head.process)?.lastMessage;
    const known = last && isSameJson(last.instances, instances) ? repeatedFollows(last.follows, follows) : undefined;
    if (known !== undefined)
      return { ...(super.readBody(inputClass, head) as LinkMessageDto), ...known, instances: last!.instances };
    const message = super.readBody(inputClass, body) as LinkMessageDto;
    if (new Set(message.follows?.map(({ key }) => key)).size < (message.follows?.length ?? 0))
      throw invalidField('follows', 'must have each key once');
    return message;
  }

  /** A message with another token begins anew, because the open watches were authorized for the previous one. */
  #linkFor({ process }: LinkMessageDto, call: Call): ProcessLink {
    const known = this.#links.get(process);
    if (known?.belongsTo(call.caller) === true) return known;
    known?.close();
    const { ensemble, inFlight, kinds, leases, queue, streams, traffic } = this;
    const link = new ProcessLink({ ensemble, inFlight, kinds, leases, queue, streams, traffic }, call, () =>
      this.#links.delete(process),
    );
    this.#links.set(process, link);
    return link;
  }
}
