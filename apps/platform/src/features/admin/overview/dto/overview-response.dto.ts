import { choice, flag, list, optional, part, record, text, timeMs, whole } from '../../../../core/openapi/schema.js';

export interface ProblemView {
  readonly kind: 'application' | 'failover-group' | 'shard-group';
  readonly name: string;
  readonly text: string;
  readonly isCritical: boolean;
}

export interface ProblemList {
  readonly problems: readonly ProblemView[];
}

export const problemList = record<ProblemList>('ProblemList', 'What needs attention', {
  problems: list(
    'Critical ones first',
    part<ProblemView>('A problem', {
      kind: choice('What it is about', {
        application: 'the name is namespace/application',
        'failover-group': '',
        'shard-group': '',
      }),
      name: text('Which one', { example: 'shop/pricing' }),
      text: text('What is wrong', { example: '2 of 2 instances rejected release 12' }),
      isCritical: flag('false if it affects only some subscribers, or only a future failover'),
    }),
  ),
});

export interface ApplicationSummary {
  readonly namespace: string;
  readonly application: string;
  readonly last?: {
    readonly release: number;
    readonly author: string;
    readonly comment: string;
    readonly createdAtMs: number;
  };
}

export interface ApplicationSummaries {
  readonly applications: readonly ApplicationSummary[];
}

export const applicationSummaries = record<ApplicationSummaries>(
  'ApplicationSummaries',
  'The applications of all namespaces',
  {
    applications: list(
      'By namespace',
      part<ApplicationSummary>('An application', {
        namespace: text('Its namespace', { example: 'shop' }),
        application: text('Its name, or _defaults', { example: 'pricing' }),
        last: optional(
          part<NonNullable<ApplicationSummary['last']>>('The release in force', {
            release: whole('Its number'),
            author: text('Who published it'),
            comment: text('Why'),
            createdAtMs: timeMs('When'),
          }),
        ),
      }),
    ),
  },
);

export interface SearchMatch {
  readonly kind: 'application' | 'instance';
  readonly name: string;
  readonly id?: string;
  readonly address?: string;
}

export interface SearchMatches {
  readonly matches: readonly SearchMatch[];
}

export const searchMatches = record<SearchMatches>('SearchMatches', 'What a search found', {
  matches: list(
    'At most 10 of each kind',
    part<SearchMatch>('A match', {
      kind: choice('What it is', {
        application: 'the name is namespace/application',
        instance: 'the name is its service',
      }),
      name: text('Its name', { example: 'pricing' }),
      id: optional(text('The id of an instance', { example: 'pricing-1' })),
      address: optional(text('The address and port of an instance', { example: '10.0.0.7:8080' })),
    }),
  ),
});
