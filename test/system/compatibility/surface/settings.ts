/** The keys and variables that both servers accept, deprecated ones included. */
import { importBuilt } from './import-built.js';
import { Surface } from './surface.js';

interface MemberSetting {
  readonly zooCfg: string;
  readonly yaml: string;
}

interface PlatformName {
  readonly path: string;
  readonly variable: string;
}

type PlatformSetting = PlatformName & { readonly deprecated?: readonly PlatformName[] };

export async function readSettings(root: string): Promise<Surface> {
  // The decorators of the settings class fill the list.
  await importBuilt(root, 'apps/coordinator/dist/configuration/coordinator-settings.js');
  const member = await importBuilt<{ settings: MemberSetting[] }>(
    root,
    'apps/coordinator/dist/configuration/setting.js',
  );
  const platform = await importBuilt<{ settings: PlatformSetting[] }>(root, 'apps/platform/dist/internal.js');
  const surface = new Surface();
  for (const { yaml, zooCfg } of member.settings) surface.add(yaml, [zooCfg]);
  for (const setting of platform.settings) {
    for (const { path, variable } of [setting, ...(setting.deprecated ?? [])])
      surface.add(`platform.${path}`, [variable]);
  }
  return surface;
}
