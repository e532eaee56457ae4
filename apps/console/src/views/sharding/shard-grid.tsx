import { Badge, Button, Group, Menu, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { cloneElement, type RefObject, useLayoutEffect, useRef } from 'react';
import { useMay } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import type { GroupChange, ShardGroup, WorkerStatus } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { useNowMs } from '../../common/ui/ago.js';
import { type ButtonElement, DeferredMenu } from '../../common/ui/deferred-menu.js';
import { ProcessNote } from '../../common/ui/process-note.js';
import { describeDuration } from '../../common/ui/time.js';
import { countOf, shortenIds } from '../../common/ui/words.js';
import { type Owners, type Tile, tilesByWorker } from './owners.js';
import { openPlan } from './plan-preview.js';
import classes from './shard-grid.module.css';

/** With more shards than this, tiles are too small for their names. */
const NAMED_MAX = 400;

interface ShardGridProps {
  readonly status: ShardGroup;
  readonly owners: Owners;
}

/** A row for each worker with its shards, which move when they do. */
export function ShardGrid({ owners, status }: ShardGridProps): React.JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  useMotion(box);
  const tiles = tilesByWorker(owners, status.workers.map(({ id }) => id)); // prettier-ignore
  const known = new Map(status.workers.map((worker) => [worker.id, worker]));
  const loads = useLoads(status.group);
  const loadOf = (id: string): number => loads.get(id) ?? tiles.get(id)?.length ?? 0;
  const most = Math.max(1, ...[...tiles.keys()].map(loadOf));
  return (
    <div ref={box} className={classes['grid']} data-small={owners.size > NAMED_MAX}>
      {[...tiles].map(([id, own]) =>
        id === '' && own.length === 0 ? null : (
          <section key={id} aria-label={id === '' ? 'Not served' : id}>
            <WorkerHead
              id={id}
              worker={known.get(id)}
              count={own.length}
              load={loadOf(id)}
              most={most}
              status={status}
            />
            <div className={classes['tiles']}>
              {own.map((tile) => (
                <ShardTile key={tile.shard} tile={tile} worker={known.get(id)} status={status} />
              ))}
              {own.length === 0 && (
                <Text size="sm" c="dimmed">
                  no shards
                </Text>
              )}
            </div>
          </section>
        ),
      )}
    </div>
  );
}

interface WorkerHeadProps {
  readonly id: string;
  readonly worker: WorkerStatus | undefined;
  readonly count: number;
  /** In units of an average shard. */
  readonly load: number;
  readonly most: number;
  readonly status: ShardGroup;
}

function WorkerHead({ count, id, load, most, status, worker }: WorkerHeadProps): React.JSX.Element {
  const nowMs = useNowMs();
  const awayMs = worker?.awaySinceMs === undefined ? undefined : Math.max(0, nowMs - worker.awaySinceMs);
  return (
    <div className={classes['head']}>
      <Group gap={6} wrap="nowrap" justify="space-between">
        <Text size="sm" fw={600} truncate title={id} c={id === '' ? 'red' : undefined}>
          {id === '' ? 'Not served' : shortenIds(id)}
        </Text>
        {worker !== undefined && <WorkerMenu worker={worker} group={status.group} />}
      </Group>
      <Group gap={6}>
        <Text size="xs" c="dimmed">
          {countOf(count, 'shard')}
          {Math.round(load) === count ? '' : `, load ${load.toFixed(1)}`}
          {worker?.zone === undefined ? '' : `, ${worker.zone}`}
        </Text>
        {worker?.isDraining === true && (
          <Badge size="xs" tt="none" color="yellow">
            draining
          </Badge>
        )}
        {awayMs !== undefined && (
          <Badge size="xs" tt="none" color="red">
            unreachable for {describeDuration(awayMs)}
          </Badge>
        )}
      </Group>
      {worker !== undefined && <ProcessNote of={worker} />}
      <div className={classes['load']} aria-hidden>
        <div style={{ width: `${(100 * load) / most}%` }} />
      </div>
    </div>
  );
}

interface ShardTileProps {
  readonly tile: Tile;
  readonly worker: WorkerStatus | undefined;
  readonly status: ShardGroup;
}

function ShardTile({ status, tile: { role, shard }, worker }: ShardTileProps): React.JSX.Element {
  const problem = worker?.problems[shard];
  const isPinned = status.pins.some((pin) => pin.shard === shard && pin.worker === worker?.id);
  const isSecond = role !== undefined && /standby|slave/i.test(role);
  const state = role === undefined ? 'missing' : problem !== undefined ? 'problem' : isSecond ? 'second' : 'first';
  const title = [`shard ${shard}`, role ?? 'not served', isPinned ? 'pinned' : '', problem ?? '']
    .filter(Boolean)
    .join(', ');
  return (
    <TileMenu shard={shard} isPinned={isPinned} owner={worker?.id} status={status}>
      <button
        type="button"
        className={classes['tile']}
        data-tile={`${shard} ${isSecond ? role : ''}`}
        data-state={state}
        data-pinned={isPinned}
        title={title}
        aria-label={title}
      >
        <span>{shard}</span>
      </button>
    </TileMenu>
  );
}

interface TileMenuProps {
  readonly shard: string;
  readonly owner: string | undefined;
  readonly isPinned: boolean;
  readonly status: ShardGroup;
}

/** Opens from the tile of a shard, for those who may move it. */
function TileMenu({ children, ...props }: TileMenuProps & { readonly children: ButtonElement }): React.JSX.Element {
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
    (worker: string) => call('post', '/v1/sharding/{group}/move', { path: { group }, body: { shard, worker } }),
    { done: (_output, worker) => `Shard ${shard} goes to ${worker}` },
  );
  const change = useAction(
    (body: GroupChange) => call('post', '/v1/sharding/{group}/apply', { path: { group }, body }),
    {
      done: () => (isPinned ? `Shard ${shard} may move again` : `Shard ${shard} stays where it is`),
    },
  );
  const others = workers.filter(
    ({ awaySinceMs, id, isDraining }) => id !== owner && awaySinceMs === undefined && !isDraining,
  );
  return (
    <>
      <Menu.Label>
        {isPinned ? 'Unpin and move' : 'Move'} shard {shard} to
      </Menu.Label>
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

const REFRESH_MS = 10_000;

/** The load of each worker now, as the group weighs its shards. */
function useLoads(group: string): ReadonlyMap<string, number> {
  const { data } = useQuery({
    queryKey: ['loads', group],
    // A plan without a change tells the loads as they are.
    queryFn: ({ signal }) => call('post', '/v1/sharding/{group}/plan', { path: { group }, body: {}, signal }),
    select: ({ loads }) => new Map(loads.map(({ before, worker }) => [worker, before])),
    refetchInterval: REFRESH_MS,
  });
  return data ?? NONE;
}

const NONE: ReadonlyMap<string, number> = new Map();

const DURATION_MS = 600;

interface Place {
  readonly left: number;
  readonly top: number;
}

/** Lets the elements with `data-tile` glide from where they were to where they are. */
function useMotion(box: RefObject<HTMLElement | null>): void {
  const places = useRef<ReadonlyMap<string, Place>>(new Map());
  useLayoutEffect(() => {
    const origin = box.current?.getBoundingClientRect();
    if (origin === undefined || box.current === null) return;
    const next = new Map<string, Place>();
    const isStill = matchMedia('(prefers-reduced-motion: reduce)').matches;
    for (const element of box.current.querySelectorAll<HTMLElement>('[data-tile]')) {
      const { left, top } = element.getBoundingClientRect();
      const name = element.dataset['tile'] ?? '';
      const place = { left: left - origin.left, top: top - origin.top };
      next.set(name, place);
      const before = places.current.get(name);
      if (before === undefined || isStill) continue;
      const [x, y] = [before.left - place.left, before.top - place.top];
      if (x === 0 && y === 0) continue;
      element.animate(
        [
          { transform: `translate(${x}px, ${y}px)`, zIndex: 1 },
          { transform: 'none', zIndex: 1 },
        ],
        {
          duration: DURATION_MS,
          easing: 'ease-in-out',
        },
      );
    }
    places.current = next;
  });
}

/** Drains a worker, or gives it shards again; both with a preview. */
function WorkerMenu({
  group,
  worker: { id, isDraining },
}: {
  readonly group: string;
  readonly worker: WorkerStatus;
}): React.JSX.Element | null {
  const may = useMay();
  if (!may('writer', { sharding: group })) return null;
  const name = shortenIds(id);
  return isDraining === true ? (
    <Button size="compact-xs" variant="default" onClick={() => openPlan(group, `Undrain ${name}`, { with: [id] })}>
      Undrain
    </Button>
  ) : (
    <Button size="compact-xs" variant="default" onClick={() => openPlan(group, `Drain ${name}`, { without: [id] })}>
      Drain
    </Button>
  );
}
