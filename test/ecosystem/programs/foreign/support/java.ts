/** Compiles and starts Java programs, against Debian's jars unless told otherwise. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { ProgramCommand } from './scripted-program.js';
import { FOREIGN_DIRECTORY, JAR_DIRECTORY, buildDirectory } from './tools.js';

/** To compile against, all must be named; the manifests that name the rest are read at run time only. */
const JARS = [
  'zookeeper.jar',
  'zookeeper-jute.jar',
  'curator-client.jar',
  'curator-framework.jar',
  'curator-recipes.jar',
  'curator-x-discovery.jar',
  'slf4j-api.jar',
  'slf4j-simple.jar',
  // For TLS. The manifest of zookeeper.jar names the other parts of Netty.
  'netty-codec.jar',
  'netty-resolver.jar',
];

const CLASS_PATH = JARS.map((jar) => join(JAR_DIRECTORY, jar)).join(':');

/** JVMs share two cores and little memory with the servers under test. */
const LOW_CPU_FLAGS = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const JVM_FLAGS = ['-Xmx256m', ...LOW_CPU_FLAGS, '-Dfile.encoding=UTF-8'];

/** A folder of `java/`, unless the path is absolute. */
const sourceDirectory = (folder: string): string => resolve(FOREIGN_DIRECTORY, 'java', folder);

/** The jars that `java/<folder>/pom.xml` names, as a class path; `versions` are instead of those in the file. */
export function mavenClassPath(folder: string, versions: Readonly<Record<string, string>> = {}): string {
  const jars = buildDirectory('jars');
  const pom = join(sourceDirectory(folder), 'pom.xml');
  const chosen = Object.entries(versions).map(([name, version]) => `-D${name}=${version}`);
  const fetching = ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', `-DoutputDirectory=${jars}`, ...chosen];
  const env = { MAVEN_OPTS: LOW_CPU_FLAGS.join(' '), ...process.env };
  execFileSync('mvn', fetching, { stdio: 'pipe', env });
  return join(jars, '*');
}

/** Compiles the sources of these folders of `java/` together; returns the directory of the classes. */
export function compileJava(folders: readonly string[], classPath = CLASS_PATH): string {
  const classes = buildDirectory('java');
  const sources = folders.flatMap((folder) => {
    const directory = sourceDirectory(folder);
    const names = readdirSync(directory).filter((name) => name.endsWith('.java'));
    return names.map((name) => join(directory, name));
  });
  const flags = JVM_FLAGS.map((flag) => `-J${flag}`);
  execFileSync('javac', [...flags, '-encoding', 'UTF-8', '-d', classes, '-cp', classPath, ...sources], {
    stdio: 'pipe',
  });
  return classes;
}

/** How to run a class; `classes` is empty for one that is in the jars. */
export function javaCommand(
  classes: string,
  mainClass: string,
  args: readonly string[],
  timeoutMs: number,
  classPath = CLASS_PATH,
): ProgramCommand {
  const logging = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error';
  return {
    command: 'java',
    arguments: [...JVM_FLAGS, logging, '-cp', `${classes}:${classPath}`, mainClass, ...args],
    timeoutMs,
  };
}
