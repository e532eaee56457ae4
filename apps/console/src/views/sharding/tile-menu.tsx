import type { GroupStatus } from '@corral/sharding';
import { Menu } from '@mantine/core';
import { cloneElement } from 'react';
import { useMay } from '../../common/access/identity.js';
import { path, request } from '../../common/api/request.js';
import { useAction } from '../../common/api/use-action.js';
import { type ButtonElement, DeferredMenu } from '../../common/ui/deferred-menu.js';
import { shortenIds } from '../../common/ui/short-ids.js';

interface TileMenuProps {
  readonly shard: string;
  readonly owner: string | undefined;
  readonly isPinned: boolean;
  readonly status: GroupStatus;
}

/** Opens from the tile of a shard, for those who may move it. */
export function TileMenu({
  children,
  ...props
}: TileMenuProps & { readonly children: ButtonElement }): React.JSX.Element {
  const may = useMay();
  if (!may('writer', { sharding: props.status.group })) return cloneElement(children, { disabled: true });
  return (
    <DeferredMenu width={220} position="bottom-start" button={children}>
      <Moves {...props} />
    </DeferredMenu>
  );
}

/** Moves one shard, once or for good. */
function Moves({ isPinned, owner, shard, status: { group, workers } }: TileMenuProps): React.JSX.Element {
  const move = useAction(
    (worker: string) => request(path`v1/sharding/${group}/move`, { method: 'POST', body: { shard, worker } }),
    { done: (_output, worker) => `Shard ${shard} goes to ${worker}` },
  );
  const change = useAction((body: object) => request(path`v1/sharding/${group}/apply`, { method: 'POST', body }), {
    done: () => (isPinned ? `Shard ${shard} may move again` : `Shard ${shard} stays where it is`),
  });
  const others = workers.filter(
    ({ awaySinceMs, id, isDraining }) => id !== owner && awaySinceMs === undefined && !isDraining,
  );
  return (
    <>
      <Menu.Label>Move shard {shard} to</Menu.Label>
      {others.map(({ id }) => (
        <Menu.Item key={id} onClick={() => move.run(id)}>
          {shortenIds(id)}
        </Menu.Item>
      ))}
      {others.length === 0 && <Menu.Item disabled>no other worker</Menu.Item>}
      {owner !== undefined && (
        <>
          <Menu.Divider />
          <Menu.Item onClick={() => change.run(isPinned ? { unpin: shard } : { pin: { shard, worker: owner } })}>
            {isPinned ? 'Unpin' : 'Pin it here'}
          </Menu.Item>
        </>
      )}
    </>
  );
}
