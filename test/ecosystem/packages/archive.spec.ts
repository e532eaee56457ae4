/** The archive on a bare Debian without Node.js. Needs root, and Debian's packages. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, type Requirement } from '../../harness/requirements.js';

const needsDebootstrap: Requirement = () =>
  process.getuid?.() === 0 && existsSync('/usr/sbin/debootstrap')
    ? undefined
    : 'debootstrap is missing, or this is not root';

/** These are the manual's steps, and then its upgrade, while a cluster runs as a user without privileges. */
const STEPS = `
! command -v node
cd /root; sha256sum --check corral-*.sha256
tar -xzf corral-*.tar.gz -C /opt; ln -sT /opt/corral-*-linux-* /opt/corral; ln -s /opt/corral/bin/corral /usr/local/bin/
# Installed units and links have the command's place in a clone.
grep -h ExecStart=/opt/corral/node_modules/.bin/corral /opt/corral/config/systemd/corral-host.service
/opt/corral/node_modules/.bin/corral version
cat > /tmp/use.sh <<'END'
cd "$(mktemp -d)"
corral cluster init shop --hosts 127.0.0.11,127.0.0.12,127.0.0.13
for host in 127.0.0.11 127.0.0.12 127.0.0.13; do corral serve shop/hosts/$host > $host.log 2>&1 & done
until corral cluster status shop; do sleep 1; done
touch /tmp/started; until [ -e /tmp/moved ]; do sleep 1; done
set -a; . shop/env; set +a
corral config set shop/web greeting=welcome
corral run --config shop/web --env -- printenv GREETING
END
setpriv --reuid=65534 --regid=65534 --clear-groups sh -e /tmp/use.sh & user=$!
until [ -e /tmp/started ]; do kill -0 $user; sleep 1; done
cp -a /opt/corral/ /opt/next; ln -sfT /opt/next /opt/corral; touch /tmp/moved
wait $user
grep -l 'corral-[0-9].*/lib/node' /proc/[0-9]*/cmdline | wc -l | sed 's/$/ still run the old release/'
`;

describeWith('the archive', [needsDebootstrap], () => {
  let root: string;

  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), 'corral-bare-'));
    execFileSync('debootstrap', ['--variant=minbase', 'bookworm', root], { stdio: 'pipe' });
    execFileSync('chmod', ['755', root]);
    execFileSync(process.execPath, ['config/release/release.js', '--archive', join(root, 'root')], {
      cwd: repositoryRoot(),
      stdio: 'pipe',
    });
  }, 1_200_000);

  afterAll(() => rmSync(root, { recursive: true, force: true }));

  it('runs a cluster and a program, also while an upgrade moves its link', () => {
    // The processes end with their namespace, and so do the mounts.
    const enter = 'ip link set lo up && mount -t proc proc "$0/proc" && exec chroot "$0" sh -ec "$1"';
    const { status, stderr, stdout } = spawnSync(
      'unshare',
      ['--net', '--mount', '--pid', '--kill-child', 'sh', '-c', enter, root, STEPS],
      {
        encoding: 'utf8',
        env: { PATH: '/usr/local/bin:/usr/sbin:/usr/bin' },
        timeout: 280_000,
      },
    );
    expect({ status, stderr }).toMatchObject({ status: 0 });
    expect(stdout).toMatch(/ExecStart=\S+ serve[^]*^corral \d[^]*leader +\d+\.\d+\.\d+[^]*^welcome\n3 still run/m);
  });
});
