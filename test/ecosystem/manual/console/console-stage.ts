/** What the tests of all views share: an ensemble of three, a platform at a follower, the demo, and a browser. */
import { ProcessEnsemble } from '../../../harness/index.js';
import { DemoMesh } from '../../../system/e2e/demo/demo-mesh.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../../../system/e2e/platform/platform-process.js';
import { ConsoleBrowser } from './browser.js';

const DEMO = ['pricing', 'pricing 2', 'catalog', 'orders', 'orders 2', 'visits', 'storefront'];

export class ConsoleStage {
  readonly api: HttpApi;

  private constructor(
    readonly browser: ConsoleBrowser,
    readonly platform: PlatformProcess,
    readonly mesh: DemoMesh,
    /** The connect string of the ensemble. */
    readonly connect: string,
    readonly stop: () => Promise<void>,
  ) {
    this.api = new HttpApi(platform.url);
  }

  static async start(): Promise<ConsoleStage> {
    // The demo asks for sessions of 4 s, and no test here waits for one to expire.
    const configLines = ['minSessionTimeout=20000'];
    const ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'], configLines });
    const leader = await ensemble.leader();
    const follower = ensemble.ids.find((id) => id !== leader) ?? leader;
    const others = ensemble.ids.filter((id) => id !== follower);
    const connect = [follower, ...others].map((id) => `127.0.0.1:${ensemble.clientPort(id)}`).join(',');
    const mesh = new DemoMesh(ensemble.clientPort(follower));
    for (const name of DEMO) mesh.start(name);
    const platform = await PlatformProcess.start({
      commandLine: ['platform', '--server', connect],
      environment: {
        ...ANY_PORTS,
        CORRAL_PLATFORM_IDENTITY_ENABLED: 'true',
        CORRAL_CONFIG_KEYS: `k1:${Buffer.alloc(32, 7).toString('base64')}`,
      },
    });
    const browser = await ConsoleBrowser.open(platform.url);
    await mesh.untilRegistered('pricing', 2);
    await mesh.untilRegistered('storefront', 1);
    return new ConsoleStage(browser, platform, mesh, connect, async () => {
      await browser.close();
      await mesh.stop();
      await platform.stop('SIGKILL');
      await ensemble.stop();
    });
  }
}
