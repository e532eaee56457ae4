/** The environment that this console belongs to, as the platform has written it into the page. */
interface Settings {
  readonly name?: string;
  readonly color?: string;
  readonly links?: readonly string[];
}

export interface EnvironmentLink {
  readonly name: string;
  /** The address of its console, without a slash at the end. */
  readonly url: string;
}

const content = document.querySelector<HTMLMetaElement>('meta[name="corral-environment"]')?.content ?? '{}';
const { color = 'blue', links = [], name } = JSON.parse(decodeURIComponent(content)) as Settings;

export const environment = { name, color };

/** All environments can share one list of links, because the own one is left out. */
export const otherEnvironments: readonly EnvironmentLink[] = links
  .map((link) => ({
    name: link.slice(0, link.indexOf('=')),
    url: link.slice(link.indexOf('=') + 1).replace(/\/+$/, ''),
  }))
  .filter((link) => link.name !== name);

/** Adds the environment to the title of a dialog, which covers the header. */
export const inEnvironment = (title: string): string => (name === undefined ? title : `${title} · ${name}`);
