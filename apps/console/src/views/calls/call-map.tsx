import { useElementSize } from '@mantine/hooks';
import { Link } from 'wouter';
import { path } from '../../common/api/request.js';
import { CONDITION_COLORS, type ServiceStatus } from '../../common/registry/summary.js';
import { describeRate, describeShare, useTraffic } from '../../common/registry/traffic.js';
import { useLanes } from '../../common/registry/use-registry.js';
import { toView } from '../../common/ui/to-view.js';
import { countOf } from '../../common/ui/words.js';
import { type Call, layersOf } from './call-layers.js';
import classes from './call-map.module.css';

/** In pixels. */
const BOX = { width: 136, height: 46, gapX: 16, gapY: 44 };

/** Each of these services is asked for its traffic every two seconds. */
const CALLERS_MAX = 8;

interface Point {
  readonly x: number;
  readonly y: number;
}

interface CallMapProps {
  readonly services: readonly string[];
  readonly calls: readonly Call[];
  readonly statuses: ReadonlyMap<string, ServiceStatus>;
  readonly focus: string;
}

/** Services as links, with an arrow from each caller. Layers wrap, so it fits any width. */
export function CallMap({ calls, focus, services, statuses }: CallMapProps): React.JSX.Element {
  const { ref, width } = useElementSize();
  const shown = calls.filter(({ from, to }) => from !== to && services.includes(from) && services.includes(to));
  const points = place(layersOf(services, shown), width);
  const height = Math.max(0, ...[...points.values()].map(({ y }) => y)) + BOX.height;
  const ofFocus = shown.filter(({ from, to }) => from === focus || to === focus);
  const callers = [...new Set(ofFocus.map(({ from }) => from))].sort(
    (a, b) => Number(b === focus) - Number(a === focus),
  );
  const traffic = useTraffic(callers.slice(0, CALLERS_MAX));
  const members = useLanes();
  return (
    <div ref={ref} className={classes['map']} style={{ height }}>
      <svg aria-hidden>
        <marker id="call-arrow" markerWidth="8" markerHeight="8" refX="8" refY="4" orient="auto">
          <path d="M0 0L8 4L0 8z" fill="currentColor" />
        </marker>
        {shown.map(({ from, to }) => (
          <path
            key={`${from}/${to}`}
            d={arrow(points.get(from)!, points.get(to)!).line}
            fill="none"
            stroke="currentColor"
            markerEnd="url(#call-arrow)"
          />
        ))}
      </svg>
      {ofFocus.map(({ from, to }) => {
        const figures = traffic[callers.indexOf(from)]?.calls.find(({ name }) => name === to);
        if (figures === undefined) return null;
        const { failedShare, perSecond } = figures;
        const { x: left, y: top } = arrow(points.get(from)!, points.get(to)!).middle;
        return (
          <small key={`${from}/${to}`} style={{ left, top }} data-fails={failedShare > 0} title={`${from} calls ${to}`}>
            {describeRate(perSecond)}
            {failedShare > 0 && `, ${describeShare(failedShare)} fail`}
          </small>
        );
      })}
      {[...points].map(([service, { x, y }]) => {
        const { color, text } = lookOf(statuses.get(service));
        const lanes = [...new Set(members.flatMap((each) => (each.service === service ? each.lane : [])))];
        const box = { left: x - BOX.width / 2, top: y, width: BOX.width, height: BOX.height };
        return (
          <Link
            key={service}
            href={toView(path`/services/${service}`)}
            title={`${service}: ${text}${lanes.length === 0 ? '' : `; lanes: ${lanes.join(', ')}`}`}
            data-focus={service === focus}
            style={{ ...box, borderColor: `var(--mantine-color-${color}-filled)` }}
          >
            <b>{service}</b>
            <span>
              {text}
              {lanes.length > 0 && ` · ${countOf(lanes.length, 'lane')}`}
            </span>
          </Link>
        );
      })}
    </div>
  );
}

function lookOf(status: ServiceStatus | undefined): { readonly color: string; readonly text: string } {
  if (status === undefined) return { color: 'gray', text: 'unknown' };
  const { condition, up } = status;
  return condition
    ? { color: CONDITION_COLORS[condition.state], text: condition.text }
    : { color: 'teal', text: `${up} healthy` };
}

/** The middle of the upper edge of each box. */
function place(layers: readonly (readonly string[])[], width: number): Map<string, Point> {
  const perRow = Math.max(1, Math.floor(width / (BOX.width + BOX.gapX)));
  const points = new Map<string, Point>();
  let y = 0;
  for (const layer of layers) {
    for (let from = 0; from < layer.length; from += perRow, y += BOX.height + BOX.gapY) {
      const row = layer.slice(from, from + perRow);
      row.forEach((service, at) => points.set(service, { x: ((at + 0.5) * width) / row.length, y }));
    }
  }
  return points;
}

/** An arrow that skips a row bends, so that it does not seem to come from a box in that row. */
function arrow(from: Point, to: Point): { readonly line: string; readonly middle: Point } {
  const [startY, endY] = to.y > from.y ? [from.y + BOX.height, to.y] : [from.y, to.y + BOX.height];
  const bend = endY - startY === BOX.gapY || Math.abs(from.x - to.x) > BOX.width ? 0 : BOX.width * 1.2;
  const [x, y] = [(from.x + to.x) / 2, (startY + endY) / 2];
  return { line: `M${from.x} ${startY}Q${x + bend} ${y} ${to.x} ${endY}`, middle: { x: x + bend / 2, y } };
}
