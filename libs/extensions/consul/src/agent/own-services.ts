import { ProblemError } from '@corral/api';
import { anyGrant, invalidField } from '@corral/api/internal';
import { type Caller, mayDo, ownerOf } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Catalog } from '../catalog/catalog.js';
import type { ConsulCall } from '../http/consul-call.js';
import type { AgentService, IdKind } from './agent-index.js';
import { HostEvidence } from './host-evidence.js';
import { isNamed, isNodeCertain } from './host-identity.js';

export const NAME_YOUR_HOST = 'use a unique ID, or name each host: send the token as TOKEN@NAME';

/** A moved container leaves at most one predecessor for each address of a load balancer and each token, so a few probes are enough. */
const SENDERS_MAX = 8;

/** What a caller wants to do with an instance. It determines whether an id may refer to an instance on another node. */
export type Purpose = 'change' | 'read' | 'report';

/** An instance belongs to all writers of its service, so that it survives the rotation of a token. */
export function mayUse(caller: Caller, purpose: Purpose, { instance: { service } }: AgentService): boolean {
  return mayDo(caller, purpose === 'read' ? 'reader' : 'writer', { kind: 'service', service });
}

const isUnreachable = ({ instance }: AgentService): boolean => instance.hostProblem?.state === 'unreachable';

/**
 * Resolves the ids of calls. An id means the instance on the caller's own node if there is one, as it does on that node's agent. Otherwise it
 * means the only instance with that id, unless other hosts may use the same id for instances of their own.
 */
@Injectable()
export class OwnServices {
  constructor(
    private readonly catalog: Catalog,
    private readonly evidence: HostEvidence,
  ) {}

  /**
   * Returns the instance that the caller means, as far as this platform knows without a probe.
   * @throws ProblemError if the id is ambiguous
   */
  find(call: ConsulCall, purpose: Purpose, kind: IdKind, id: string): AgentService | undefined {
    const found = this.#resolve(call, purpose, kind, id);
    const isInDoubt =
      purpose === 'report' &&
      found !== undefined &&
      isUnreachable(found) &&
      this.#possibleSenders(call, kind, id).length > 0;
    return isInDoubt ? undefined : found;
  }

  /**
   * Works like `find`, but catches up with the ensemble first, because another platform may have taken the registration. It throws if there
   * is no such instance. @throws ProblemError
   */
  async require(call: ConsulCall, purpose: Purpose, kind: IdKind, id: string): Promise<AgentService> {
    if (id === '') throw invalidField(`the ${kind} ID`, 'is required');
    call.authorize(anyGrant());
    await this.catalog.catchUp();
    const found =
      (purpose === 'report' ? await this.#findListeningSender(call, kind, id) : undefined) ??
      this.#resolve(call, purpose, kind, id) ??
      (purpose === 'change' ? await this.#findChangeable(call, kind, id) : undefined);
    if (found !== undefined) return found;
    const { agents } = this.catalog;
    const [onNode] = agents.find(call.node, kind, id);
    if (onNode !== undefined && purpose !== 'read' && !mayUse(call.caller, purpose, onNode))
      throw new ProblemError('forbidden', 'only a writer of its service can change the instance');
    const other = agents.findAnywhere(kind, id).find((each) => mayUse(call.caller, purpose, each))?.record.node;
    const hint = other === undefined ? '' : `; to mean the one on node ${other}, send the token as TOKEN@${other}`;
    // Spring Cloud Consul looks for these first words before it registers again.
    throw new ProblemError('not-found', `Unknown ${kind} ID ${JSON.stringify(id)} on node ${call.node}${hint}`);
  }

  /**
   * Returns the instances of the caller's host that it may read. Clients register again if theirs is missing, so the list must be current.
   */
  async list(call: ConsulCall): Promise<AgentService[]> {
    call.authorize(anyGrant());
    await this.catalog.catchUp();
    return this.catalog.agents.onNode(call.node).filter((each) => mayUse(call.caller, 'read', each));
  }

  #resolve(call: ConsulCall, purpose: Purpose, kind: IdKind, id: string): AgentService | undefined {
    const { agents } = this.catalog;
    const isAllowed = (entry: AgentService): boolean => mayUse(call.caller, purpose, entry);
    const onNode = agents.find(call.node, kind, id).filter(isAllowed);
    if (onNode.length > 0) {
      const chosen = this.#chooseOnNode(call, purpose, kind, onNode);
      return purpose === 'report' && chosen !== undefined
        ? (this.#successorOf(call, purpose, chosen, kind, id) ?? chosen)
        : chosen;
    }
    const atAddress = call.nodeName === undefined ? agents.findAt(call.address, kind, id).filter(isAllowed) : [];
    if (atAddress.length === 1) return atAddress[0];
    const [only, ...others] = this.#withoutSucceeded(
      call,
      purpose,
      kind,
      id,
      agents.findAnywhere(kind, id).filter(isAllowed),
    );
    return only !== undefined && others.length === 0 && this.#reaches(call, purpose, kind, only) ? only : undefined;
  }

  /** Callers behind one address can share an id if their tokens differ. Only then does the name of a token matter. */
  #chooseOnNode(
    { caller, node }: ConsulCall,
    purpose: Purpose,
    kind: IdKind,
    holders: AgentService[],
  ): AgentService | undefined {
    const own = holders.filter(({ record }) => record.owner === ownerOf(caller));
    if (own.length === 1) return own[0];
    if (holders.length > 1)
      throw new ProblemError('conflict', `several instances on node ${node} have this ${kind} ID; ${NAME_YOUR_HOST}`);
    const only = holders[0]!;
    const mayMeanAnother =
      this.catalog.agents.isShared(only, 'node') && (purpose === 'change' || !this.evidence.isDown(only));
    return mayMeanAnother && !mayDo(caller, 'admin', { kind: 'service', service: only.instance.service })
      ? undefined
      : only;
  }

  /**
   * Returns the instance that should get a report instead of its unreachable holder. A container that has moved may register through one
   * address of a load balancer, and report through the one that its predecessor used. Those reports must not bring the predecessor back
   * into service. If the predecessor is only cut off, reports go to it again once it answers a probe.
   */
  #successorOf(
    { caller }: ConsulCall,
    purpose: Purpose,
    holder: AgentService,
    kind: IdKind,
    id: string,
  ): AgentService | undefined {
    if (!isUnreachable(holder) || isNodeCertain(holder)) return undefined;
    const { agents } = this.catalog;
    const [only, ...others] = agents
      .findAnywhere(kind, id)
      .filter((each) => each.instance.service === holder.instance.service && !isUnreachable(each));
    if (only === undefined || others.length > 0 || isNodeCertain(only)) return undefined;
    // After the rotation of a token, a program owns neither of the two, but one token has registered both. That is enough only for a
    // report, because a change with another token may come from an operator who means the predecessor.
    const { owner } = only.record;
    const isSameProgram = owner === ownerOf(caller) || (purpose === 'report' && owner === holder.record.owner);
    return isSameProgram && !agents.isShared(only, kind) ? only : undefined;
  }

  /**
   * Returns the holders of an id if nothing on record tells which of them reports. That happens when a moved container is cut off, so that it
   * is as unreachable as its predecessor, because the address of a load balancer is no evidence.
   */
  #possibleSenders(call: ConsulCall, kind: IdKind, id: string): AgentService[] {
    if (call.nodeName !== undefined) return [];
    const { agents } = this.catalog;
    const holders = agents.findAnywhere(kind, id).filter((each) => mayUse(call.caller, 'report', each));
    const own = holders.filter(({ record }) => record.owner === ownerOf(call.caller));
    if (own.length === 1 && own[0]!.record.node === call.node) return [];
    const mayHaveMoved = (holder: AgentService): boolean =>
      isUnreachable(holder) &&
      holder.instance.service === holders[0]!.instance.service &&
      holder.instance.address !== call.address &&
      !isNodeCertain(holder) &&
      !agents.isShared(holder, kind);
    return holders.length > 1 && holders.length <= SENDERS_MAX && holders.every(mayHaveMoved) ? holders : [];
  }

  /** A report is a sign of life, so a wrong guess would bring a vanished predecessor back into service. A probe shows which one is back. */
  async #findListeningSender(call: ConsulCall, kind: IdKind, id: string): Promise<AgentService | undefined> {
    const senders = this.#possibleSenders(call, kind, id);
    const answers = await Promise.all(senders.map((each) => this.evidence.isListening(each)));
    const [only, ...others] = senders.filter((_sender, at) => answers[at] === true);
    if (only === undefined || others.length > 0) return undefined;
    // The instance may have been changed or removed during the probes.
    return this.#possibleSenders(call, kind, id).find(({ instance }) => instance.id === only.instance.id);
  }

  /** Leaves out the unreachable holders that have a successor, so that its id is unique at every address of a load balancer. */
  #withoutSucceeded(
    call: ConsulCall,
    purpose: Purpose,
    kind: IdKind,
    id: string,
    holders: AgentService[],
  ): AgentService[] {
    if (call.nodeName !== undefined) return holders;
    return holders.filter((holder) => this.#successorOf(call, purpose, holder, kind, id) === undefined);
  }

  /**
   * Many programs deregister their id before they register it, which must not remove the instance of another host. So a change reaches an
   * instance that is not plainly the caller's only if that instance is dead, or if a load balancer may have hidden that it is the caller's.
   */
  async #findChangeable(call: ConsulCall, kind: IdKind, id: string): Promise<AgentService | undefined> {
    const { agents } = this.catalog;
    const isAllowed = (entry: AgentService): boolean => mayUse(call.caller, 'change', entry);
    const onNode = agents.find(call.node, kind, id).filter(isAllowed);
    const [only, ...others] =
      onNode.length > 0
        ? onNode
        : this.#withoutSucceeded(call, 'change', kind, id, agents.findAnywhere(kind, id).filter(isAllowed));
    if (only === undefined || others.length > 0) return undefined;
    const mayBeOwn = onNode.length === 0 && call.nodeName === undefined && !agents.isShared(only, kind);
    const isChangeable = (mayBeOwn && (await this.evidence.mayBeBalanced(only))) || (await this.evidence.isDead(only));
    return isChangeable ? only : undefined;
  }

  /** Decides whether an id reaches its only holder, which is on another node. */
  #reaches({ nodeName }: ConsulCall, purpose: Purpose, kind: IdKind, holder: AgentService): boolean {
    const isShared = this.catalog.agents.isShared(holder, kind);
    switch (purpose) {
      case 'read':
        // Tools such as Ansible register a service only if they cannot read it, so they must not find that of another host.
        return !isShared && nodeName === undefined && !isNodeCertain(holder);
      case 'report':
        return !isShared && !(nodeName !== undefined && isNamed(holder));
      case 'change':
        // A change needs evidence that takes time to gather, so `require` decides.
        return false;
    }
  }
}
