import type { RevealedValue } from '@corral/api';
import { ConfigStore, type Scope } from '@corral/live-config';
import { documentId, type StoredDocument, valueAt } from '@corral/live-config/internal';
import type { JournalAct } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ProblemError } from '../../core/errors/problem.js';
import { DEFAULTS } from '../../core/input/name.pipes.js';
import type { Call } from '../../core/operations/call.js';
import { Operation } from '../../core/operations/operation.decorator.js';
import type { Subject } from '../../core/security/access.js';
import { authorizeReader } from '../../core/security/authorize.js';
import type { RevealDocumentDto, RevealValueDto } from './dto/reveal.dto.js';

const itsNamespace = ({ namespace }: Scope): Subject => ({ kind: 'namespace', namespace });

/** Counted as writes, because the audit log always has those. */
const REVEALING = { role: 'reader', on: itsNamespace, rate: 'writes' } as const;

const revealed = ({ namespace, application = DEFAULTS }: Scope, what: string): JournalAct => ({
  kind: 'application',
  name: `${namespace}/${application}`,
  text: `revealed ${what}`,
});

/** Decrypts secrets for people. Each call is in the audit log and among the recent changes. */
@Injectable()
export class SecretsService {
  constructor(
    private readonly store: ConfigStore,
    private readonly ensemble: Ensemble,
  ) {}

  @Operation({ ...REVEALING, journal: (scope: Scope, { path }: RevealValueDto) => revealed(scope, path) })
  async revealValue({ caller }: Call, scope: Scope, { path, profiles }: RevealValueDto): Promise<RevealedValue> {
    authorizeReader(caller, itsNamespace(scope), 'see secrets');
    const { values } = await this.store.effective(scope, { profiles, decrypt: true, signal: this.ensemble.deadline() });
    const value = valueAt(values, path);
    if (value === undefined) throw new ProblemError('not-found', `there is no value at ${path}`);
    return { value };
  }

  @Operation({
    ...REVEALING,
    journal: (scope: Scope, name: string, { profile }: RevealDocumentDto) =>
      revealed(scope, `document ${documentId({ profile, name })}`),
  })
  revealDocument(
    { caller }: Call,
    scope: Scope,
    name: string,
    { profile, release }: RevealDocumentDto,
  ): Promise<StoredDocument> {
    authorizeReader(caller, itsNamespace(scope), 'see secrets');
    return this.store.getDocument(
      scope,
      { profile, name },
      { release, decrypt: 'marked', signal: this.ensemble.deadline() },
    );
  }
}
