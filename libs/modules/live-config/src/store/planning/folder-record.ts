/**
 * Two teams that apply their own folders to one namespace have the same source, unless one of them names it. Each would then delete the
 * other's defaults. So a folder is compared with what its name has supplied in the whole namespace, and is refused in doubt.
 */
import { entryIn } from '../../plan/key-reader.js';
import { findRenamed, folderIdOf, nameOfSource, supplyOf } from '../../plan/sources.js';
import type { DesiredScope, PlanRequest } from '../../plan/types.js';
import type { ReleaseRecord, Supply } from '../../records/record.js';
import { InvalidInputError } from '../../values/errors.js';
import { documentId, type Scope } from '../../values/names.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { readLineage, readSupplies } from '../reading/read-supplies.js';
import { skipUnreadable } from './application-warnings.js';

const READS_MAX = 32;
const NAMES_MAX = 10;

interface FoundScope {
  readonly scope: Scope;
  readonly desired: DesiredScope | undefined;
  readonly record: ReleaseRecord;
}

interface SuppliedScope extends FoundScope {
  readonly supply: Supply;
}

/** The scopes of a namespace to which the name of a folder has supplied documents. */
export class FolderRecord {
  readonly #defaults: SuppliedScope | undefined;
  /** The supplied applications that the folder has. */
  readonly #own: readonly SuppliedScope[];
  /** The supplied applications that the folder lacks. */
  readonly #absent: readonly SuppliedScope[];

  private constructor(
    supplied: readonly SuppliedScope[],
    private readonly request: PlanRequest,
    private readonly reader: ScopeReader,
    private readonly signal: AbortSignal | undefined,
  ) {
    const applications = supplied.filter(({ scope }) => scope.application !== undefined);
    this.#defaults = supplied.find(({ scope }) => scope.application === undefined);
    this.#own = applications.filter(({ desired }) => desired !== undefined);
    this.#absent = applications.filter(({ desired }) => desired === undefined);
  }

  static async read(
    request: PlanRequest,
    found: readonly FoundScope[],
    reader: ScopeReader,
    signal: AbortSignal | undefined,
  ): Promise<FolderRecord> {
    const id = folderIdOf(request.source);
    const readOne = async (one: FoundScope): Promise<SuppliedScope[]> => {
      const supplies = await readSupplies(reader, one.scope, one.record.release, signal);
      // A rename takes over only the scopes that the folder has.
      const renames = one.desired && findRenamed(request.renamedFrom, id, undefined, supplies);
      const supply = supplyOf({ id, renames }, supplies);
      return supply === undefined || supply.documents.length === 0 ? [] : [{ ...one, supply }];
    };
    const supplied: SuppliedScope[] = [];
    for (let i = 0; i < found.length; i += READS_MAX) {
      const reads = found.slice(i, i + READS_MAX).map((one) => readOne(one).catch(skipUnreadable));
      supplied.push(...(await Promise.all(reads)).flat());
    }
    return new FolderRecord(supplied, request, reader, signal);
  }

  /** A folder that has nothing of what its name has supplied is another one. @throws InvalidInputError */
  checkIsSame(): void {
    const hasDefaults = this.#defaults?.desired !== undefined;
    if (this.#own.length > 0 || this.request.force === true) return;
    // Under 0.7.0, a folder with only the defaults may have been applied beside those of the applications.
    if (!this.#hasApplications && hasDefaults && this.#defaults.supply.isNamed !== true) return;
    if (this.#absent.length > 0)
      throw this.#doubt(`has none of the applications of its last runs (${this.#absentNames})`);
    if (this.#defaults !== undefined && !hasDefaults) throw this.#doubt('has none of the files of its last run');
  }

  /** Whether the folder has had defaults, and has none now. Those from 0.7.0 may be another folder's, and then stay. */
  async hasDroppedDefaults(): Promise<boolean> {
    if (this.#defaults === undefined) return false;
    return this.#defaults.supply.isNamed === true || this.#hasReleasedDefaults();
  }

  /** Nothing records which folder the defaults of 0.7.0 came from, so only a person can say whether they have been deleted. */
  describeStayingDefaults(): string | undefined {
    if (this.#defaults === undefined) return undefined;
    const { record, supply } = this.#defaults;
    const commands = supply.documents
      .map(documentId)
      .filter((id) => entryIn(record, id) !== undefined)
      .map((id) => `"corral config delete ${this.request.namespace} ${id}"`);
    if (commands.length === 0) return undefined;
    return `the folder has no _defaults, but those that an earlier version has applied stay, because they may be another folder's; if they were yours, run ${commands.join(' and ')}, and otherwise pass --source NAME --renamed-from folder`;
  }

  /** While applications of this name are missing from the folder, the defaults may belong with those. @throws InvalidInputError */
  async checkMayDeleteDefaults(): Promise<void> {
    if (this.#defaults === undefined || this.request.force === true) return;
    if (this.#own.length === 0 && this.#hasApplications)
      throw this.#doubt('would delete defaults, and has only new applications');
    if (this.#absent.length === 0 || this.#own.length === 0 || (await this.#hasReleasedDefaults())) return;
    throw this.#doubt(`would delete defaults, and lacks applications of its last runs (${this.#absentNames})`);
  }

  /** Whether one plan has released both the defaults and an application of the folder, which proves that they were in one folder. */
  async #hasReleasedDefaults(): Promise<boolean> {
    const plansOf = async ({ record, scope }: FoundScope): Promise<string[]> => {
      const plans: string[] = [];
      for await (const past of readLineage(this.reader, scope, record.release, this.signal))
        if (past.record.source !== undefined) plans.push(past.record.source.plan);
      return plans;
    };
    const ofDefaults = new Set(await plansOf(this.#defaults!));
    for (const application of this.#own)
      if ((await plansOf(application)).some((plan) => ofDefaults.has(plan))) return true;
    return false;
  }

  get #hasApplications(): boolean {
    return this.request.scopes.some(({ application }) => application !== undefined);
  }

  get #absentNames(): string {
    const names = this.#absent.slice(0, NAMES_MAX).map(({ scope }) => scope.application);
    return names.join(', ') + (this.#absent.length > NAMES_MAX ? ' and others' : '');
  }

  #doubt(reason: string): InvalidInputError {
    return new InvalidInputError(
      `source ${nameOfSource(folderIdOf(this.request.source))}`,
      `${reason}, so this may be another folder; give it a name of its own with --source, or pass --force if it is the same`,
    );
  }
}
