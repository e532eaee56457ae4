import type { Installation } from './production-files.js';

/** What to do with the files. */
export function nextSteps(directory: string, { members }: Installation, isLocal: boolean): string[] {
  if (!isLocal) {
    return [
      `wrote ${directory}. Next:`,
      '  1. copy member-N/ to its machine, and start it: corral serve corral.yaml',
      '  2. copy platform/ to the machines of the platforms: corral platform platform.yaml',
      '  3. take ca/ offline; it can issue certificates that every port accepts',
    ];
  }
  return [
    `wrote ${directory}. Next, each in a terminal of its own:`,
    ...members.map((_, at) => `  corral serve ${directory}/member-${at + 1}/corral.yaml`),
    `  corral platform ${directory}/platform/platform.yaml`,
    'Then:',
    `  set -a; . ${directory}/operator/env; set +a`,
    '  corral status',
    `  curl --cacert ${directory}/operator/ca.pem -H "Authorization: Bearer $CORRAL_TOKEN" \\`,
    '    https://127.0.0.1:8181/v1/registry/services',
  ];
}
