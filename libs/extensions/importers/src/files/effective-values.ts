import type { ConfigValue } from '@corral/live-config';
import { flatKeysOf, isTree, mergeLevels, mergeTrees } from '@corral/live-config/internal';
import type { ImportedDocument } from './imported-document.js';
import type { Content } from './source.js';

/** Values by their dotted names. A list is one value, since it is overridden as a whole. */
export type Values = ReadonlyMap<string, ConfigValue>;

export type ParsedDocument = ImportedDocument & Content;

/** Who reads: an application, or without one any that has no documents of its own. */
export interface View {
  readonly application: string | undefined;
  readonly profiles: readonly string[];
}

/** Stands for every profile that no file names. No real profile has this name. */
export const OTHER_PROFILE = '*';

/** The values of these texts, each laid over those before it. */
export const mergedValues = (contents: readonly Content[]): Values =>
  flatKeysOf(mergeTrees(contents.map(({ value }) => value).filter(isTree)));

/** What a subscriber gets from these documents. */
export function effectiveValues(documents: readonly ParsedDocument[], { application, profiles }: View): Values {
  const scopes = [...new Set([undefined, application])].map((owner) =>
    documents.filter((document) => document.application === owner),
  );
  return flatKeysOf(mergeLevels(scopes, profiles).values);
}

export function describeView({ application = 'shared configuration', profiles }: View): string {
  return profiles.length === 0 || profiles[0] === OTHER_PROFILE
    ? application
    : `${application} with profile ${profiles.join(',')}`;
}
