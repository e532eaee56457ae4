/** Installs a Python project with pip. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { PYTHON, buildDirectory } from '../../foreign/support/tools.js';
import { PROJECTS_DIRECTORY } from './stage.js';

/** Installs the folder's `requirements.txt` in a new virtual environment, and returns the directory of its programs. */
export function installPythonProject(folder: string): string {
  const environment = buildDirectory('python');
  const programs = join(environment, 'bin');
  const requirements = join(PROJECTS_DIRECTORY, folder, 'requirements.txt');
  execFileSync(PYTHON, ['-m', 'venv', environment], { stdio: 'pipe' });
  const install = ['install', '--quiet', '--no-compile', '--disable-pip-version-check', '-r', requirements];
  execFileSync(join(programs, 'pip'), install, { stdio: 'pipe' });
  return programs;
}
