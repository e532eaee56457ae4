import { expect, it } from '@jest/globals';
import { isSectionOf, springSections } from './publish.js';

const MAIN = { name: 'main' };
const section = (profiles: string, values: string): string =>
  `---\nspring.config.activate.on-profile: "${profiles}"\n${values}\n`;

it('each section of a Spring file becomes a document of its profiles', () => {
  const sections = springSections(`port: 8080\n${section('eu,us', 'port: 80')}---\nname: web\n`, 'web.yml', MAIN)!;
  expect(sections).toEqual([
    { name: 'main', profile: undefined, content: 'port: 8080\n' },
    { name: 'main.section-002', profile: 'eu', content: 'port: 80\n' },
    { name: 'main.section-002', profile: 'us', content: 'port: 80\n' },
    { name: 'main.section-003', profile: undefined, content: 'name: web\n' },
  ]);
  expect([...sections, { name: 'main', profile: 'eu' }].map((each) => isSectionOf(MAIN, each))).toEqual([
    false,
    true,
    true,
    true,
    false,
  ]);
});

it.each([
  ['an expression', `port: 1\n${section('!eu', 'port: 2')}`],
  ['a general value after that of a profile', `a: 1\n${section('eu', 'port: 2')}---\nport: 3\n`],
])('a file with %s is refused with the command that takes it', (_title, content) => {
  expect(() => springSections(content, 'application.yml', MAIN)).toThrow('import spring');
});

it('other YAML is not split', () => {
  expect(springSections('kind: A\n---\nkind: B\n', 'manifests.yaml', MAIN)).toBeUndefined();
});

it('splits a properties file at #--- too', () => {
  const text = 'db.url=local\n#---\nspring.config.activate.on-profile=prod\ndb.url=prod-db\n';
  const sections = springSections(text, 'application.properties', { name: 'main' }, 'properties')!;
  expect(sections.map(({ content, profile }) => [profile, content.match(/db\.url=.*/u)![0]])).toEqual([
    [undefined, 'db.url=local'],
    ['prod', 'db.url=prod-db'],
  ]);
});

it('refuses a file with more sections than a scope could hold', () => {
  expect(() => springSections('a: 1\n---\n'.repeat(2000), 'application.yml', MAIN)).toThrow('at most 1000');
});
