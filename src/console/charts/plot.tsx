// Draws figures by day with uPlot. A canvas says nothing to a screen reader, so each plot comes with a table.
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { DAY_MS } from '../../wire/accounts/attendance-calls.ts';
import { cellText } from '../../wire/staff/chart-tables.ts';

export interface Series {
  readonly label: string;
  /** One for each day. `null` is unknown, and leaves a hole. */
  readonly values: readonly (number | null)[];
  /** Lines also differ in their dashes, so nobody needs to tell colours apart. */
  readonly look: 'first' | 'second' | 'third';
}

interface PlotProps {
  /** Says what the picture shows, to people who can't see it. */
  readonly label: string;
  readonly days: readonly number[];
  readonly series: readonly Series[];
  readonly decimals?: number;
  readonly unit?: string;
  /** These days get a shade, because their figures are incomplete. */
  readonly gaps?: readonly number[];
}

const HEIGHT = 230;
const DASHES = { first: [], second: [7, 4], third: [2, 4] } as const;
/** More days than this would hide the line under their points. */
const POINTS_MAX = 45;
const DAY_STEPS = [1, 2, 7, 14, 30, 61, 91, 183];
const shortDay = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', timeZone: 'UTC' });
const shortNumber = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 4 });

export function Plot(props: PlotProps): JSX.Element {
  const { label, days, series, decimals = 0, unit = '', gaps = [] } = props;
  const frame = useRef<HTMLDivElement>(null);
  const [pointed, setPointed] = useState<number>();
  useLayoutEffect(() => {
    return frame.current === null ? undefined : draw(frame.current, props, setPointed);
  }, [JSON.stringify(props)]);
  const lastKnown = days.findLastIndex((_, at) => series.some(({ values }) => values[at] !== null));
  const at = pointed ?? (lastKnown < 0 ? days.length - 1 : lastKnown);
  return (
    <div class="plot">
      <div class="legend" aria-hidden="true">
        <span class="soft">{shortDay.format((days[at] ?? 0) * DAY_MS)}</span>
        {series.map(({ label: name, values, look }) => (
          <span key={name}>
            <i class={look} />
            {name} <b>{cellText(values[at] ?? null, { decimals }) + (typeof values[at] === 'number' ? unit : '')}</b>
          </span>
        ))}
        {gaps.length > 0 && (
          <span>
            <i class="gap" />
            Gap
          </span>
        )}
      </div>
      <div ref={frame} role="img" aria-label={label} />
    </div>
  );
}

/** Returns the function that removes the plot. */
function draw(frame: HTMLElement, props: PlotProps, point: (at: number | undefined) => void): () => void {
  const { days, series } = props;
  const data: uPlot.AlignedData = [[...days], ...series.map(({ values }) => [...values])];
  const plot = new uPlot({ ...optionsOf(frame, props, point), width: frame.clientWidth, height: HEIGHT }, data, frame);
  const sizes = new ResizeObserver(() => plot.setSize({ width: frame.clientWidth, height: HEIGHT }));
  const [theme, repaint] = [matchMedia('(prefers-color-scheme: dark)'), (): void => plot.redraw()];
  sizes.observe(frame);
  theme.addEventListener('change', repaint);
  return () => {
    theme.removeEventListener('change', repaint);
    sizes.disconnect();
    plot.destroy();
    point(undefined);
  };
}

function optionsOf(
  frame: HTMLElement,
  { days, series, decimals = 0, unit = '', gaps = [] }: PlotProps,
  point: (at: number | undefined) => void,
): Omit<uPlot.Options, 'width' | 'height'> {
  // A canvas can't read `light-dark()`, so the frame resolves each colour.
  const colour = (name: string) => (): string => {
    frame.style.color = `var(--${name})`;
    return getComputedStyle(frame).color;
  };
  const axis = { stroke: colour('soft'), font: '12px system-ui, sans-serif', ticks: { show: false } };
  const amountAxis: uPlot.Axis = {
    ...axis,
    size: 52,
    grid: { stroke: colour('hair'), width: 1 },
    filter: (_, ticks) => ticks.map((tick) => (decimals > 0 || Number.isInteger(tick) ? tick : null)),
    values: (_, ticks: readonly (number | null)[]) =>
      ticks.map((tick) => (tick === null ? '' : shortNumber.format(tick) + unit)),
  };
  const dayAxis: uPlot.Axis = {
    ...axis,
    size: 28,
    space: 64,
    incrs: DAY_STEPS,
    grid: { show: false },
    values: (_, ticks) => ticks.map((day) => shortDay.format(day * DAY_MS)),
  };
  const lines = series.map(({ look }): uPlot.Series => {
    const points = { show: days.length <= POINTS_MAX, size: 5, fill: colour(look) };
    const dash = DASHES[look].map((length) => length * devicePixelRatio);
    return { stroke: colour(look), width: 2, dash, points };
  });
  return {
    legend: { show: false },
    padding: [10, 14, 0, 0],
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { time: false, range: [(days[0] ?? 0) - 0.5, (days.at(-1) ?? 0) + 0.5] },
      y: { range: (_, min, max) => [Math.min(0, min ?? 0), Math.max(5, (max ?? 0) * 1.08)] },
    },
    axes: [dayAxis, amountAxis],
    series: [{}, ...lines],
    hooks: {
      setCursor: [({ cursor }) => point(cursor.idx ?? undefined)],
      drawAxes: [(plot) => shade(plot, gaps, colour('gap')())],
    },
  };
}

function shade(plot: uPlot, days: readonly number[], colour: string): void {
  plot.ctx.save();
  plot.ctx.fillStyle = colour;
  for (const day of days) {
    const [left = 0, right = 0] = [day - 0.5, day + 0.5].map((edge) => Math.round(plot.valToPos(edge, 'x', true)));
    plot.ctx.fillRect(left, plot.bbox.top, right - left, plot.bbox.height);
  }
  plot.ctx.restore();
}
