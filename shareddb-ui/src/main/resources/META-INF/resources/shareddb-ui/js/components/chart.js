// Line charts over time (uPlot). The legend states the values in text, so the picture itself is hidden from screen readers.
import uPlot from '../../vendor/uPlot.esm.js';
import { html, useEffect, useLayoutEffect, useRef, useState, useStore } from '../preact.js';
import { clock, minute } from '../format.js';
import { isDark, preferences } from '../preferences.js';

const WHOLE_STEPS = Array.from({ length: 12 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();

const color = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

/** Dashed vertical lines where something happened. */
const annotations = (markers) => ({
  hooks: {
    drawAxes: ({ ctx, bbox, valToPos }) => {
      ctx.save();
      ctx.setLineDash([4, 4]);
      ctx.strokeStyle = color('second');
      for (const { at } of markers.current) {
        const x = Math.round(valToPos(at, 'x', true)) + 0.5;
        if (x > bbox.left && x < bbox.left + bbox.width) {
          ctx.beginPath();
          ctx.moveTo(x, bbox.top);
          ctx.lineTo(x, bbox.top + bbox.height);
          ctx.stroke();
        }
      }
      ctx.restore();
    },
  },
});

/** `lines`: [{ name, values, color, area?, dashed? }] over `times` (seconds since 1970); `format` writes one value. */
export function Chart({ title, unit, times, lines, markers = [], format, height = 120 }) {
  const host = useRef();
  const plot = useRef();
  const latestMarkers = useRef();
  latestMarkers.current = markers;
  const { utc } = useStore(preferences);
  const [cursor, setCursor] = useState(null);
  const data = [times, ...lines.map(({ values }) => values)];
  const dark = isDark();

  useLayoutEffect(() => {
    const axis = { stroke: color('text-3'), font: `11px ${getComputedStyle(document.body).fontFamily}`, ticks: { show: false } };
    plot.current = new uPlot(
      {
        width: host.current.clientWidth,
        height,
        padding: [8, 16, 0, 0],
        legend: { show: false },
        cursor: { sync: { key: 'charts' }, y: false, drag: { x: false, y: false } },
        scales: { y: { range: (_, low, high) => [0, Math.max(high * 1.15, 1)] } },
        axes: [
          {
            ...axis,
            size: 22,
            gap: 4,
            space: 70,
            grid: { show: false },
            values: (_, ticks) => ticks.map((seconds) => (ticks[1] - ticks[0] < 60 ? clock : minute)(seconds * 1000)),
          },
          {
            ...axis,
            size: 40,
            gap: 6,
            space: 30,
            incrs: WHOLE_STEPS,
            grid: { stroke: color('border'), width: 1 },
            values: (_, ticks) => ticks.map(format),
          },
        ],
        series: [
          {},
          ...lines.map((line) => ({
            stroke: color(line.color),
            width: 1.5,
            dash: line.dashed && [4, 3],
            points: { show: false },
            fill: line.area && `${color(line.color)}22`,
          })),
        ],
        plugins: [annotations(latestMarkers)],
        hooks: { setCursor: [(chart) => setCursor(chart.cursor.idx ?? null)] },
      },
      data,
      host.current,
    );
    const observer = new ResizeObserver(() => plot.current.setSize({ width: host.current.clientWidth, height }));
    observer.observe(host.current);
    return () => {
      observer.disconnect();
      plot.current.destroy();
    };
  }, [lines.map(({ name }) => name).join(), dark, utc]);
  useEffect(() => {
    plot.current.setData(data);
  }, [times, lines]);

  const shown = cursor ?? times.length - 1;
  return html`<figure class="chart">
    <figcaption>
      ${title && html`<h3>${title}</h3>`}
      <span class="hint">${unit}</span>
      <span class="legend">
        ${lines.map((line) => html`<span key=${line.name}>
          <i class="swatch ${line.dashed ? 'dashed' : ''}" style=${{ '--color': `var(--${line.color})` }} />
          ${line.name} <b>${typeof line.values[shown] === 'number' ? format(line.values[shown]) : '–'}</b>
        </span>`)}
        ${cursor !== null && html`<span class="hint">${clock(times[shown] * 1000)}</span>`}
      </span>
    </figcaption>
    <div ref=${host} aria-hidden="true" />
  </figure>`;
}

/** A line the size of a word. */
export function Sparkline({ values }) {
  const high = Math.max(...values, 1);
  const points = values
    .map((value, index) => `${((index / (values.length - 1)) * 60).toFixed(1)},${(17 - (value / high) * 15).toFixed(1)}`)
    .join(' ');
  return html`<svg class="sparkline" viewBox="0 0 60 18" width="60" height="18" aria-hidden="true">
    <polyline points=${points} />
  </svg>`;
}
