import { ProblemError, unlessMissing } from '@corral/api';
import { invalidField, theService, writeResult } from '@corral/api/internal';
import { type CheckReport, Registry, type ServiceInstance } from '@corral/registry';
import { limits, subjectOf } from '@corral/registry/internal';
import { CheckReports, ownerOf } from '@corral/serving';
import { Inject, Injectable } from '@nestjs/common';
import { Catalog } from '../catalog/catalog.js';
import { escapeConsulId } from '../consul-fields.js';
import { NotServedError } from '../http/answer.js';
import type { ConsulCall } from '../http/consul-call.js';
import { ConsulPlatform, Ensemble } from '../platform.js';
import { storedCheckId } from './agent-record.js';
import { healthOf, readCheck, refuseScripts } from './check-definition.js';
import { Fields } from './fields.js';
import { IgnoredFields, IgnoredFieldsLog } from './ignored-fields.js';
import { mayUse, OwnServices } from './own-services.js';
import { Predecessors } from './predecessors.js';
import { ReusedAddresses } from './reused-addresses.js';
import { Rivals } from './rivals.js';
import { definitionOf, instanceOf, readService, type ServiceDefinition, withChecks } from './service-definition.js';

/**
 * Serves Consul's registrations and check reports. A Consul service has no lease, so it is stored as a static instance. Each write shows in
 * this platform's next read.
 */
@Injectable()
export class AgentWrites {
  @Inject(Ensemble) private readonly ensemble!: Ensemble;
  @Inject(Registry) private readonly registry!: Registry;
  @Inject(ConsulPlatform) private readonly platform!: ConsulPlatform;
  @Inject(CheckReports) private readonly reports!: CheckReports;
  @Inject(Catalog) private readonly catalog!: Catalog;
  @Inject(OwnServices) private readonly own!: OwnServices;
  @Inject(Predecessors) private readonly predecessors!: Predecessors;
  @Inject(ReusedAddresses) private readonly reused!: ReusedAddresses;
  @Inject(Rivals) private readonly rivals!: Rivals;
  @Inject(IgnoredFieldsLog) private readonly ignoredLog!: IgnoredFieldsLog;
  /** The last pending change of each instance. Changes run one after another, because each reads the instance and writes all of it back. */
  readonly #turns = new Map<string, Promise<unknown>>();

  async register(call: ConsulCall): Promise<void> {
    const { address, caller, nodeName } = call;
    const ignored = new IgnoredFields();
    const wanted = readService(call.json(), { address, nodeName, owner: ownerOf(caller) }, ignored);
    const { record, spec } = wanted;
    call.subject = theService(spec);
    call.authorize(call.subject);
    const replacesChecks = call.flag('replace-existing-checks');
    await this.#inTurn(call, record.id, async () => {
      await this.catalog.catchUp();
      const previous = await this.predecessors.find(call, wanted);
      // Consul treats maintenance as a check, so it is kept or replaced together with the checks.
      const kept = previous === undefined || replacesChecks ? undefined : definitionOf(previous);
      const isSamePlace = previous?.instance.address === spec.address && previous.instance.port === spec.port;
      const next = {
        spec: { ...spec, status: kept?.spec.status },
        record: {
          ...record,
          maintenanceReason: kept?.record.maintenanceReason,
          confirmedAtMs: previous && this.reused.confirm(previous),
          rivalry: isSamePlace ? previous.record.rivalry : previous?.record.rivalry && ('port-unproven' as const),
        },
        checks: withChecks(kept?.checks ?? [], wanted.checks),
      };
      if (!isSamePlace || previous.instance.service !== spec.service) {
        // An invalid registration must remove nothing.
        instanceOf(next);
        if (await this.reused.removeDisplaced(call, next)) await this.#awaitVisible();
      }
      await this.#store(call, next, previous?.instance);
    });
    this.ignoredLog.warn(spec.service, ignored);
  }

  deregister(call: ConsulCall): Promise<void> {
    return this.#inTurn(call, call.name, async () =>
      this.#remove(call, (await this.own.require(call, 'change', 'service', call.name)).instance),
    );
  }

  async maintain(call: ConsulCall): Promise<void> {
    if (!call.query.get('enable')) throw invalidField('enable', 'must be true or false');
    const isEnabled = call.flag('enable');
    const reason = call.query.get('reason')?.slice(0, limits.reasonLengthMax);
    await this.#change(call, call.name, ({ checks, record, spec }) => ({
      checks,
      spec: { ...spec, status: isEnabled ? 'DOWN' : 'UP' },
      record: { ...record, maintenanceReason: isEnabled ? (record.maintenanceReason ?? reason) : undefined },
    }));
  }

  async registerCheck(call: ConsulCall): Promise<void> {
    const fields = new Fields('the body', call.json());
    refuseScripts(fields);
    const [name, serviceId] = [fields.text('Name'), fields.text('ServiceID')];
    if (name === undefined) throw invalidField('Name', 'is required');
    if (serviceId === undefined) throw new NotServedError('Corral checks instances, not nodes; add a ServiceID');
    const id = fields.text('ID') ?? fields.text('CheckID') ?? name;
    const withCheck = (present: ServiceDefinition): ServiceDefinition => {
      const { checks, spec } = present;
      const ignored = new IgnoredFields();
      const added = readCheck(fields, id, [spec.address, call.address], ignored);
      this.ignoredLog.warn(spec.service, ignored);
      return { ...present, checks: withChecks(checks, [added]) };
    };
    await this.#change(call, serviceId, withCheck);
  }

  async deregisterCheck(call: ConsulCall): Promise<void> {
    const find = () => this.own.require(call, 'change', 'check', call.name);
    await this.#inTurn(call, (await find()).record.id, async () => {
      const entry = await find();
      const present = definitionOf(entry);
      const checks = present.checks.filter(({ extras }) => extras.id !== storedCheckId(entry.record, call.name));
      await this.#store(call, { ...present, checks }, entry.instance);
    });
  }

  /** A report that changes nothing is answered from memory. */
  async report(call: ConsulCall, report: CheckReport): Promise<void> {
    const known = this.ensemble.isConnected ? this.own.find(call, 'report', 'check', call.name) : undefined;
    const holder = known ?? (await this.own.require(call, 'report', 'check', call.name));
    const { instance, record } = holder;
    if (record.rivalry !== undefined) await this.rivals.checkReport(call, holder);
    const name = escapeConsulId(storedCheckId(record, call.name));
    const writing = this.reports.report(instance, name, report, () => call.checkConnected());
    if (writing === undefined) return;
    await this.ensemble.within(writing);
    await this.#awaitVisible();
  }

  update(call: ConsulCall): Promise<void> {
    const fields = new Fields('the body', call.json());
    return this.report(call, { health: healthOf(fields.text('Status')), reason: fields.text('Output') });
  }

  #change(call: ConsulCall, id: string, change: (present: ServiceDefinition) => ServiceDefinition): Promise<void> {
    return this.#inTurn(call, id, async () => {
      const present = await this.own.require(call, 'change', 'service', id);
      await this.#store(call, change(definitionOf(present)), present.instance);
    });
  }

  async #store(call: ConsulCall, definition: ServiceDefinition, previous: ServiceInstance | undefined): Promise<void> {
    for (const { extras } of definition.checks) {
      const { id, node } = definition.record;
      const others = this.catalog.agents
        .find(node, 'check', extras.id)
        .filter(({ record }) => record.id !== id && storedCheckId(record, extras.id) === extras.id);
      const holder = others.find((each) => mayUse(call.caller, 'change', each))?.record.id;
      if (holder !== undefined)
        throw new ProblemError('conflict', `service ${holder} has a check with the ID ${extras.id}; use another`);
    }
    const stored = await this.platform.registerStatic(call, instanceOf(definition));
    if (previous !== undefined && (previous.service !== stored.service || previous.id !== stored.id))
      await this.#remove(call, previous);
    await this.#awaitVisible();
    await this.#startChecks(stored, definition, previous);
  }

  /** Gives new checks their initial status. A check that is only defined again keeps its result. */
  async #startChecks(
    stored: ServiceInstance,
    definition: ServiceDefinition,
    previous?: ServiceInstance,
  ): Promise<void> {
    const running = previous !== undefined && subjectOf(previous) === subjectOf(stored) ? previous.checks : undefined;
    let hasWritten = false;
    for (const { initial, spec } of definition.checks) {
      const { kind, name } = spec;
      const isRunning = running?.some((check) => check.name === name) === true;
      // A new probe without an initial status is left alone, because it may have its first result already.
      if (isRunning || (initial === undefined && kind !== 'ttl')) continue;
      // The status is written even if it is unknown, so that the result of an earlier check of this name does not count.
      const health = initial === undefined || initial === 'failing' ? 'unknown' : initial;
      const writing = writeResult(this.ensemble.client, this.registry.layout, stored, name, (present) => {
        if ((present?.health ?? 'unknown') === health) return undefined;
        hasWritten = true;
        return { name, health };
      });
      await this.ensemble.within(writing);
    }
    if (hasWritten) await this.#awaitVisible();
  }

  async #remove(call: ConsulCall, { id, service }: ServiceInstance): Promise<void> {
    await this.platform.deregisterStatic(call, { id, service }).catch(unlessMissing);
  }

  /** Waits until the catalog shows a write. A failure is ignored, because the write itself has succeeded. */
  #awaitVisible(): Promise<void> {
    return this.catalog.catchUp().catch(() => undefined);
  }

  async #inTurn(call: ConsulCall, id: string, change: () => Promise<void>): Promise<void> {
    const key = `${call.node}/${id}`;
    const begin = (): Promise<void> => {
      call.checkConnected();
      return change();
    };
    const turn = this.#turns.get(key)?.then(begin, begin) ?? change();
    this.#turns.set(key, turn);
    await turn.finally(() => this.#turns.get(key) === turn && this.#turns.delete(key));
  }
}
