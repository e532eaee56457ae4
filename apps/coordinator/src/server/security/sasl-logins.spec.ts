import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { readSaslLogins, type SaslLogins } from './sasl-logins.js';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-sasl-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

function loginsOf(text: string | Buffer, section?: string): SaslLogins {
  const file = join(directory, 'users');
  writeFileSync(file, text);
  return readSaslLogins(file, section);
}

it("reads the users of a JAAS file's section Server", () => {
  const { users } = loginsOf(`
    /* the members */
    QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_member="no"; };
    Server {
      org.apache.zookeeper.server.auth.DigestLoginModule required // the clients
      user_super="adminsecret"
      user_bob="a \\"}// b";
    };`);
  expect(['super', 'bob', 'member'].map((user) => users?.passwordOf(user))).toEqual([
    'adminsecret',
    'a "}// b',
    undefined,
  ]);
});

it('reads a list of users and passwords', () => {
  const { users } = loginsOf('# people\nalice:a:b\n\nbob:\n');
  expect([users?.passwordOf('alice'), users?.passwordOf('bob')]).toEqual(['a:b', '']);
});

it("reads the server's key in Kerberos", () => {
  const module = 'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true';
  const { kerberos, users } = loginsOf(`Server { ${module} keyTab="/etc/zk.keytab" principal="zookeeper/zk1"; };`);
  expect([kerberos, users]).toEqual([{ keytabFile: '/etc/zk.keytab', principal: 'zookeeper/zk1' }, undefined]);
  expect(loginsOf(`Server { ${module} principal="*"; };`).kerberos).toEqual({});
});

it('refuses a file without users, and does not repeat passwords', () => {
  expect(() => loginsOf('secret')).toThrow(/users:1 has no user; allowed: user:password$/);
  expect(() => loginsOf('Server { LdapLoginModule required; };')).toThrow(/DigestLoginModule and Krb5LoginModule$/);
});

it('configures no login from a JAAS file without the section, as ZooKeeper does', () => {
  expect(loginsOf('Client { DigestLoginModule required; };')).toEqual({ users: undefined, kerberos: undefined });
});

it.each([
  ["Kafka's module", 'Server { org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="tea"; };'],
  ['a class of any name', 'Server { com.example.Logins required user_ann=tea; };'],
  ['quoted names', '"Server" { "x.DigestLoginModule" REQUIRED "user_ann" = "tea"; };'],
  ['no blanks', '/* users */Server{x.DigestLoginModule required user_ann="tea";};'],
  ['two modules', 'Server { a.DigestLoginModule optional user_bob="x"; b.Other optional user_ann="tea"; };'],
  ['escapes', 'Server { x.DigestLoginModule required user_ann="\\164\\ea"; };'],
  ['a section in a string', 'Client { x.Y required a=" Server { }"; }; Server { x.Y required user_ann="tea"; };'],
  ['a BOM and CRLF in JAAS', '\ufeffServer {\r\n x.DigestLoginModule required // ours\r\n user_ann="tea";\r\n};\r\n'],
  ['a BOM and CRLF in a list', '\ufeffann:tea\r\nbob:coffee\r\n'],
  ['a BOM before a comment', '\ufeff# users\r\nann:tea\r'],
  ['a password that looks like JAAS', 'bob:LoginModule {\nann:tea\n'],
])('reads a file with %s', (_what, text) => {
  expect(loginsOf(text).users?.passwordOf('ann')).toBe('tea');
});

it('reads the section that sasl.serverconfig names, from a file: URL', () => {
  expect(loginsOf('Zk { x.Y required user_ann="tea"; };', 'Zk').users?.passwordOf('ann')).toBe('tea');
  expect(readSaslLogins(`=file:${join(directory, 'users')}`, 'Zk').users?.passwordOf('ann')).toBe('tea');
});

it('names the line of invalid JAAS, and of a Java property that it cannot know', () => {
  expect(() => loginsOf('Server {\n x.Y required\n user_ann="secret;\n};')).toThrow(
    /users:3 is not valid JAAS: expected a value in double quotes$/,
  );
  expect(() => loginsOf('Server {\n x.Y required user_ann="${pw}"; };')).toThrow(/users:2 refers to a Java system/);
});

it('warns of blanks around a password, without repeating it', () => {
  expect(loginsOf('bob:coffee\nann:tea \n').users?.passwordOf('ann')).toBe('tea ');
  const lines: unknown[] = [];
  readSaslLogins(join(directory, 'users'), 'Server', (level, _message, fields) => lines.push([level, fields]));
  expect(lines).toEqual([['warn', { file: join(directory, 'users'), line: 2 }]]);
});
