// Charts of what happens over time.

import { h, useEffect, useLayoutEffect, useRef, useState } from './ui.js';
import { clock } from './format.js';

const { uPlot } = globalThis;
const css = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

function fade(color) {
  return chart => {
    const { top, height } = chart.bbox;
    const gradient = chart.ctx.createLinearGradient(0, top, 0, top + height);
    gradient.addColorStop(0, color + '55');
    gradient.addColorStop(1, color + '05');
    return gradient;
  };
}

// Steps between ticks. Finer ones than the labels can tell apart would repeat a label.
const DECIMAL = Array.from({ length: 15 }, (_, i) => [1, 2, 5].map(digit => digit * 10 ** i)).flat();
const SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600];
const BINARY = Array.from({ length: 50 }, (_, i) => 2 ** i);

function options({ lines, format, binary, integers, width, height, onHover, group }) {
  const axis = {
    stroke: css('--faint'),
    font: '11px ' + css('--font'),
    grid: { stroke: css('--grid'), width: 1 },
    ticks: { show: false },
  };
  return {
    width,
    height,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { size: 7 }, drag: { x: false, y: false }, sync: { key: group } },
    scales: { x: { range: (chart, first, last) => (last == null ? [null, null] : [Math.min(first, chart.data[0].at(-1) - 10), chart.data[0].at(-1)]) }, y: { range: (chart, low, high) => [0, Math.max(1, high * 1.15)] } },
    axes: [
      { ...axis, grid: { show: false }, size: 26, space: 90, incrs: SECONDS, values: (chart, times) => times.map(time => clock(time * 1000)) },
      { ...axis, size: 62, space: 36, values: (chart, values) => values.map(format), incrs: binary ? BINARY : integers ? DECIMAL : [0.1, 0.2, 0.5, ...DECIMAL] },
    ],
    series: [{}, ...lines.map(line => ({
      stroke: css(line.color),
      width: 2,
      fill: fade(css(line.color)),
      paths: uPlot.paths.spline(),
      points: { show: false },
    }))],
    hooks: { setCursor: [chart => onHover(chart.cursor.idx)] },
  };
}

/** Lines over time, {title, color, values}, with their values at the pointer or now. */
export function TimeChart({ times, lines, format, binary, integers, height = 220, group, theme }) {
  const box = useRef();
  const chart = useRef();
  const [hovered, setHovered] = useState(null);
  useLayoutEffect(() => {
    const width = box.current.clientWidth;
    const data = [times, ...lines.map(line => line.values)];
    chart.current = new uPlot(options({ lines, format, binary, integers, width, height, onHover: setHovered, group }), data, box.current);
    const resized = new ResizeObserver(([entry]) => chart.current.setSize({ width: entry.contentRect.width, height }));
    resized.observe(box.current);
    return () => {
      resized.disconnect();
      chart.current.destroy();
    };
  }, [theme, height]);
  useEffect(() => chart.current.setData([times, ...lines.map(line => line.values)]), [times]);
  const at = hovered ?? times.length - 1;
  return h('div', { class: 'chart' },
    h('div', { class: 'legend' },
      lines.map(line => h('span', { key: line.title },
        h('i', { style: { background: `var(${line.color})` } }), line.title, h('b', {}, line.values[at] == null ? '–' : format(line.values[at])))),
      hovered != null && times[at] && h('time', {}, clock(times[at] * 1000))),
    h('div', { ref: box, class: 'plot', style: { height: height + 'px' } }));
}

/** A small line without axes. */
export function Sparkline({ values, color = '--in', width = 160, height = 40 }) {
  const shown = values.slice(-60);
  if (shown.length < 2) return h('svg', { class: 'spark', viewBox: `0 0 ${width} ${height}` });
  const high = Math.max(...shown, 1e-9);
  const low = Math.min(...shown) > high * 0.5 ? Math.min(...shown) * 0.98 : 0;
  const points = shown.map((value, i) =>
    `${(i / (shown.length - 1) * width).toFixed(1)},${(height - 3 - (value - low) / (high - low || 1) * (height - 8)).toFixed(1)}`);
  return h('svg', { class: 'spark', viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    h('polygon', { points: `0,${height} ${points.join(' ')} ${width},${height}`, style: { fill: `var(${color})`, opacity: 0.12 } }),
    h('polyline', { points: points.join(' '), style: { stroke: `var(${color})` } }));
}
