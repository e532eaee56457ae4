/** Installs a Java project with Maven and starts its classes. */
import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { compileJava, javaCommand, mavenClassPath } from '../../foreign/support/java.js';
import { buildDirectory } from '../../foreign/support/tools.js';
import { ProjectProcess } from './project-process.js';
import { PROJECTS_DIRECTORY } from './stage.js';

/** Starts a main class of the project or of its driver. */
export type StartJava = (mainClass: string, args: readonly string[], jvmFlags?: readonly string[]) => ProjectProcess;

/** Fetches the jars that the folder's `pom.xml` names, and compiles the folder's driver against them. */
export function installJavaProject(folder: string): StartJava {
  const directory = join(PROJECTS_DIRECTORY, folder);
  const classPath = mavenClassPath(directory);
  const classes = compileJava([directory, join(PROJECTS_DIRECTORY, 'support')], classPath);
  // With this file the JVM asks no name server, and the machine's own name means loopback.
  const hosts = join(buildDirectory('hosts'), 'hosts');
  writeFileSync(hosts, `127.0.0.1 localhost ${hostname()}\n`);
  return (mainClass, args, jvmFlags = []) => {
    const java = javaCommand(classes, mainClass, args, Infinity, classPath);
    return new ProjectProcess(java.command, [`-Djdk.net.hosts.file=${hosts}`, ...jvmFlags, ...java.arguments]);
  };
}
