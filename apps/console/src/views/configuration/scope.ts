/** An application, or the defaults of its namespace. */
export interface Scope {
  readonly namespace: string;
  /** `_defaults` for the defaults of the namespace, which all of its applications inherit. */
  readonly application: string;
}

export const DEFAULTS = '_defaults';

/** The routes of a scope begin with this one. A `Scope` holds its parameters. */
export const APPLICATION = '/v1/config/namespaces/{namespace}/applications/{application}';

/** How a scope is called. */
export const nameOf = ({ application, namespace }: Scope): string =>
  application === DEFAULTS ? `${namespace}, defaults` : `${namespace}/${application}`;

/** Returns what a role must cover for a scope. */
export const subjectOf = (scope: Scope): { readonly namespace: string } => ({
  namespace: scope.application === DEFAULTS ? scope.namespace : nameOf(scope),
});

/** Which document it is: a profile has documents of its own. */
export interface DocumentKey {
  readonly name: string;
  readonly profile?: string | undefined;
}

/** Names a document in lists and in the URL. */
export const idOf = ({ name, profile }: DocumentKey): string => (profile === undefined ? name : `${profile}/${name}`);
