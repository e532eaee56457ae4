import { ProblemError, type SpringState, type SpringStates, type SpringTakeover } from '@corral/api';
import {
  type Actor,
  DEFAULTS,
  type Feature,
  FlagField,
  NAME,
  NameField,
  NamesField,
  NAMESPACE_PATH,
  type NamespaceRef,
  onBehalfOf,
  type Operation,
  TextField,
  theNamespace,
} from '@corral/api/internal';
import { SpringImport, SpringView, type SpringWriteResult } from '@corral/importers';
import { ConfigStore, type Scope } from '@corral/live-config';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../../core/core.tokens.js';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import type { PlatformConfig } from '../../../core/settings/load-platform-configuration.js';
import { ConfigFeeds } from '../subscriptions/config-feeds.js';

const APPLICATIONS_MAX = 1000;

/** What is taken over from Spring's layout; everything, when nothing is said. */
class SpringImportDto {
  @NamesField({ description: 'Only these applications', optional: true, max: APPLICATIONS_MAX, example: ['cart'] })
  readonly applications?: string[];

  @FlagField({
    description: 'With applications: also import the shared context, which is otherwise always imported',
    optional: true,
  })
  readonly defaults?: boolean;

  @NameField({ description: 'Name of the imported documents. Default: spring', optional: true })
  readonly document?: string;

  @TextField({
    description: 'Author, recorded in addition to the token name',
    optional: true,
    min: 1,
    max: 256,
    example: 'ada',
  })
  readonly author?: string;

  @TextField({ description: 'Reason', optional: true, max: 2048 })
  readonly comment?: string;
}

/** The deadline for examining or importing all applications of a namespace. */
const ANSWER_MS_MAX = 60_000;

export interface SpringOperations {
  readonly state: Operation<NamespaceRef, SpringStates>;
  readonly import: Operation<NamespaceRef & SpringImportDto, SpringTakeover>;
}

export const SPRING: Feature<SpringOperations> = {
  name: 'spring',
  tag: 'config',
  names: { namespace: NAME },
  operations: {
    state: {
      id: 'getSpringMirror',
      summary: 'Get the status of the Spring Cloud Zookeeper mirror',
      http: `GET ${NAMESPACE_PATH}/spring`,
      description:
        'By application: the release, its znodes, how many still differ, and what was skipped or refused and why.',
      role: 'reader',
      on: theNamespace,
    },
    import: {
      id: 'importSpring',
      summary: 'Import Spring Cloud Zookeeper data, with one release per application',
      http: `POST ${NAMESPACE_PATH}/spring/import`,
      input: SpringImportDto,
      role: 'writer',
      on: theNamespace,
    },
  },
};

/** Reports the status of the namespace that is mirrored in Spring Cloud Zookeeper's layout, and imports data from that layout. */
@Injectable()
export class SpringService extends ApiService<SpringOperations> {
  @Inject(ConfigFeeds) private readonly feeds!: ConfigFeeds;
  readonly #view: SpringView;
  readonly #import: SpringImport;

  protected readonly operations: Served<SpringOperations> = {
    state: ({ namespace }) => this.#state(namespace),
    import: ({ namespace, ...input }, { actor }) => this.#importReleases(actor, namespace, input),
  };

  constructor(
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
    ensemble: Ensemble,
    private readonly store: ConfigStore,
  ) {
    super(SPRING, ensemble);
    const { springRoot: root, configRoot } = config;
    this.#view = new SpringView(ensemble.client, store, { root, configRoot });
    this.#import = new SpringImport(ensemble.client, store, { root });
  }

  /** Returns the status of every application in the mirror. @throws ProblemError if the namespace is not the mirrored one */
  async #state(namespace: string): Promise<SpringStates> {
    this.#check(namespace);
    const signal = this.ensemble.deadline(ANSWER_MS_MAX);
    const names = await this.store.listApplications(namespace, { signal });
    const applications: SpringState[] = [];
    for (const scope of [{ namespace }, ...names.map((application) => ({ namespace, application }))]) {
      const result = await this.#view.write(scope, { dryRun: true, decrypt: this.config.springDecrypt, signal });
      if (result.release > 0) applications.push(stateOf(scope, result));
    }
    return { root: this.config.springRoot, applications };
  }

  /** Publishes the data in Spring's layout as releases. @throws ProblemError if the namespace is not the mirrored one */
  async #importReleases(
    actor: Actor,
    namespace: string,
    { applications: names, defaults, document, author, comment }: SpringImportDto,
  ): Promise<SpringTakeover> {
    this.#check(namespace);
    const named = names?.map((application): Scope => ({ namespace, application }));
    const importing = this.#import.run(namespace, {
      scopes: named === undefined || defaults !== true ? named : [{ namespace }, ...named],
      document,
      author: actor.authorOf(author),
      comment,
      ...onBehalfOf({ actor, signal: this.ensemble.deadline(ANSWER_MS_MAX) }),
    });
    const { applications, skipped } = await this.feeds.writing(importing);
    return {
      applications: applications.map(({ scope, ...taken }) => ({ application: nameOf(scope), ...taken })),
      skipped: Object.fromEntries(skipped),
    };
  }

  #check(namespace: string): void {
    const { springNamespace } = this.config;
    if (springNamespace === namespace) return;
    const kept = springNamespace === undefined ? 'it names none here' : `it names ${springNamespace} here`;
    throw new ProblemError(
      'not-found',
      `only the namespace of the setting platform.spring.namespace is in Spring's layout; ${kept}`,
    );
  }
}

function stateOf(scope: Scope, { release, contexts, changes, skipped, refused }: SpringWriteResult): SpringState {
  return {
    application: nameOf(scope),
    release,
    contexts,
    pending: changes,
    skipped: Object.fromEntries(skipped),
    refused: Object.fromEntries(refused),
  };
}

function nameOf({ application }: Scope): string {
  return application ?? DEFAULTS;
}
