import type { ServiceInstance } from '@corral/registry';
import { Menu } from '@mantine/core';
import { mdiDotsVertical, mdiPause, mdiPlay, mdiStop, mdiWeight } from '@mdi/js';
import { useMay } from '../../common/access/identity.js';
import { DeferredMenu } from '../../common/ui/deferred-menu.js';
import { Icon } from '../../common/ui/icon.js';
import { shortenIds } from '../../common/ui/short-ids.js';
import { confirmIfLast } from './confirm-if-last.js';
import classes from './instance-menu.module.css';
import { useInstanceChange } from './use-instance-change.js';
import { askForWeight } from './weight-form.js';

/** What an operator can do with an instance; nothing without the role. */
export function InstanceMenu({ instance }: { readonly instance: ServiceInstance }): React.JSX.Element | null {
  const may = useMay();
  if (!may('writer', { services: instance.service })) return null;
  const button = (
    <button type="button" className={classes['button']} aria-label={`Actions for ${shortenIds(instance.id)}`}>
      <Icon path={mdiDotsVertical} />
    </button>
  );
  return (
    <DeferredMenu position="bottom-end" width={220} button={button}>
      <Actions instance={instance} />
    </DeferredMenu>
  );
}

function Actions({ instance }: { readonly instance: ServiceInstance }): React.JSX.Element {
  const { run } = useInstanceChange(instance);
  const { id, status, weight } = instance;
  return (
    <>
      {status !== 'UP' && (
        <Menu.Item leftSection={<Icon path={mdiPlay} />} onClick={() => run({ status: 'UP' })}>
          Enable
        </Menu.Item>
      )}
      {status !== 'DRAINING' && (
        <Menu.Item
          leftSection={<Icon path={mdiPause} />}
          onClick={() => void confirmIfLast(instance, 'Drain', () => run({ status: 'DRAINING' }))}
        >
          Drain
        </Menu.Item>
      )}
      {status !== 'DOWN' && (
        <Menu.Item
          leftSection={<Icon path={mdiStop} />}
          onClick={() => void confirmIfLast(instance, 'Disable', () => run({ status: 'DOWN' }))}
        >
          Disable
        </Menu.Item>
      )}
      <Menu.Item
        leftSection={<Icon path={mdiWeight} />}
        onClick={() =>
          askForWeight(shortenIds(id), weight, (next) =>
            next > 0 ? run({ weight: next }) : void confirmIfLast(instance, 'Take out', () => run({ weight: 0 })),
          )
        }
      >
        Change weight …
      </Menu.Item>
    </>
  );
}
