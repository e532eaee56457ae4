import { useComputedColorScheme } from '@mantine/core';
import { useElementSize } from '@mantine/hooks';
import { useEffect, useRef } from 'react';
import UPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';

/** A time series. */
export interface PlotProps {
  /** Says what is plotted, for screen readers. */
  readonly label: string;
  /** In milliseconds since 1970, growing. */
  readonly times: readonly number[];
  /** One value for each time; `undefined` leaves a gap. */
  readonly values: readonly (number | undefined)[];
  readonly format: (value: number) => string;
  /** A colour of the theme. */
  readonly color: string;
  readonly height?: number;
  /** The times at which to draw a dashed line. */
  readonly marks?: readonly number[];
}

/** A time series with the value under the pointer. */
export function Plot({ label, times, values, format, color, height = 120, marks = [] }: PlotProps): React.JSX.Element {
  const { ref, width } = useElementSize();
  const target = useRef<HTMLDivElement>(null);
  const plot = useRef<UPlot>(undefined);
  const scheme = useComputedColorScheme();
  const formatLatest = useRef(format);
  formatLatest.current = format;
  const marksLatest = useRef(marks);
  marksLatest.current = marks;
  useEffect(() => {
    if (target.current === null || width === 0) return undefined;
    const made = new UPlot(
      {
        ...optionsOf({ width, height, color, format: (value) => formatLatest.current(value) }),
        hooks: { draw: [(drawn) => drawMarks(drawn, marksLatest.current)] },
      },
      [[], []],
      target.current,
    );
    plot.current = made;
    return () => {
      plot.current = undefined;
      made.destroy();
    };
    // The colours come from the theme.
  }, [width, height, color, scheme]);
  useEffect(() => {
    plot.current?.setData([times.map((atMs) => atMs / 1000), values.map((value) => value ?? null)]);
  }, [times, values, width, height, color, scheme]);
  return (
    <div ref={ref} style={{ height }} role="img" aria-label={label}>
      <div ref={target} />
    </div>
  );
}

function drawMarks(plot: UPlot, marks: readonly number[]): void {
  const { bbox, ctx } = plot;
  ctx.save();
  ctx.setLineDash([4, 4]);
  ctx.strokeStyle = 'gray';
  ctx.beginPath();
  for (const x of marks.map((atMs) => plot.valToPos(atMs / 1000, 'x', true))) {
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
  }
  ctx.stroke();
  ctx.restore();
}

function optionsOf({
  width,
  height,
  color,
  format,
}: {
  width: number;
  height: number;
  color: string;
  format: (value: number) => string;
}): UPlot.Options {
  const style = getComputedStyle(document.documentElement);
  const of = (name: string): string => style.getPropertyValue(`--mantine-color-${name}`).trim();
  const line = of(`${color}-filled`);
  const axis = { stroke: of('dimmed'), font: '11px system-ui', ticks: { show: false } };
  return {
    width,
    height,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { size: 7 } },
    scales: { y: { range: (_plot, _min, max) => [0, max > 0 ? max * 1.15 : 1] } },
    axes: [
      { ...axis, grid: { show: false }, size: 22, space: 70, values: (_plot, splits) => labelsOf(splits) },
      {
        ...axis,
        grid: { stroke: of('default-border'), width: 1 },
        size: 52,
        space: 32,
        values: (_plot, splits) => splits.map(format),
      },
    ],
    series: [{}, { stroke: line, width: 2, fill: `${line}22`, points: { show: false } }],
    plugins: [valueUnderPointer(format)],
  };
}

/** A chart of the last seconds would repeat the same minute. */
const labelsOf = (splits: readonly number[]): string[] =>
  splits.map(timeOf).map((label, at, all) => (label === all[at - 1] ? '' : label));

const timeOf = (seconds: number): string =>
  new Date(seconds * 1000).toLocaleTimeString(undefined, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });

/** Shows time and value where the pointer is. */
function valueUnderPointer(format: (value: number) => string): UPlot.Plugin {
  const label = document.createElement('div');
  Object.assign(label.style, {
    position: 'absolute',
    top: '0',
    right: '4px',
    fontSize: '11px',
    pointerEvents: 'none',
    background: 'var(--mantine-color-body)',
  });
  return {
    hooks: {
      init: (plot) => void plot.over.append(label),
      setCursor: ({ cursor: { idx }, data: [times, values] }) => {
        const value = idx == null ? undefined : values?.[idx];
        label.textContent = value == null || idx == null ? '' : `${timeOf(times[idx] ?? 0)}  ${format(value)}`;
      },
    },
  };
}
