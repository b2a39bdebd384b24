// One drawing style: 16 px grid, 1.5 px lines, round ends, in the colour of the text beside them.
import { html } from '../preact.js';

const PATHS = {
  history: 'M2.5 8a5.5 5.5 0 1 0 1.8-4.1M2.5 2.5v3h3M8 5v3.2l2.2 1.3',
  reload: 'M13.5 8a5.5 5.5 0 1 1-1.6-3.9l1.6 1.4M13.5 2v3.5H10',
  undo: 'M5.5 3 2.5 6l3 3M2.5 6h7a3.5 3.5 0 0 1 0 7H6',
  overview: 'M2 4h5c3 0 3 4 6 4h1M2 8h12M2 12h5c3 0 3-4 6-4',
  nodes: 'M3 2.5h10v4H3zM3 9.5h10v4H3zM5.5 4.5h.01M5.5 11.5h.01',
  data: 'M2.5 3h11v10h-11zM2.5 6.3h11M6.3 6.3V13',
  query: 'M3 4.5 6 8l-3 3.5M8 12h5',
  sessions: 'M8 8a2.6 2.6 0 1 0 0-5.2A2.6 2.6 0 0 0 8 8zM3 13.5c.4-2.5 2.3-3.7 5-3.7s4.6 1.2 5 3.7',
  statements: 'M3 13V9M6.3 13V3M9.7 13V7M13 13v-2',
  events: 'M3 4h10M3 8h7M3 12h9',
  settings: 'M2.5 5h6M11.5 5h2M2.5 11h2M7.5 11h6M10 3.5v3M6 9.5v3',
  search: 'M7 11.5a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM10.3 10.3 13.5 13.5',
  sun: 'M8 10.8a2.8 2.8 0 1 0 0-5.6 2.8 2.8 0 0 0 0 5.6zM8 1.5v1.3M8 13.2v1.3M1.5 8h1.3M13.2 8h1.3M3.4 3.4l.9.9M11.7 11.7l.9.9M3.4 12.6l.9-.9M11.7 4.3l.9-.9',
  moon: 'M13 9.5A5.5 5.5 0 1 1 6.5 3 4.3 4.3 0 0 0 13 9.5z',
  menu: 'M2.5 4.5h11M2.5 8h11M2.5 11.5h11',
  close: 'M4 4l8 8M12 4l-8 8',
  copy: 'M5.5 5.5h8v8h-8zM3 10.5H2.5v-8h8V3',
  check: 'M3 8.5 6.5 12 13 4.5',
  warn: 'M8 2.5 14 13H2zM8 6.5v3M8 11.3h.01',
  error: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4',
  right: 'M6 3.5 10.5 8 6 12.5',
  left: 'M10 3.5 5.5 8 10 12.5',
  dot: 'M8 6.8a1.2 1.2 0 1 0 0 2.4 1.2 1.2 0 0 0 0-2.4z',
  leader: 'M3.5 14V2.5h8L9.5 5.5l2 3h-8',
  link: 'M6.5 9.5l3-3M7.5 4.8 9.3 3a2.6 2.6 0 0 1 3.7 3.7l-1.8 1.8M8.5 11.2 6.7 13A2.6 2.6 0 0 1 3 9.3l1.8-1.8',
  plus: 'M8 3v10M3 8h10',
  play: 'M4.5 3v10l8-5z',
  stop: 'M4 4h8v8H4z',
  backups: 'M2.5 3h11v3h-11zM3.5 6v7h9V6M6.5 9h3',
  upload: 'M8 10.5v-8M4.5 6 8 2.5 11.5 6M2.5 13.5h11',
  download: 'M8 2.5v8M4.5 7 8 10.5 11.5 7M2.5 13.5h11',
  pause: 'M5.5 3.5v9M10.5 3.5v9',
  table: 'M2.5 3h11v10h-11zM2.5 6.3h11M6.3 6.3V13',
  code: 'M5.5 4.5 2 8l3.5 3.5M10.5 4.5 14 8l-3.5 3.5',
  trash: 'M3 4.5h10M6 4.5v-2h4v2M4.5 4.5l.5 9h6l.5-9',
  key: 'M5 11a2.5 2.5 0 1 0 0-5 2.5 2.5 0 0 0 0 5zM7.5 8.5h6v2M11 8.5v1.5',
  eye: 'M1.5 8S4 3.5 8 3.5 14.5 8 14.5 8 12 12.5 8 12.5 1.5 8 1.5 8zM8 9.8a1.8 1.8 0 1 0 0-3.6 1.8 1.8 0 0 0 0 3.6z',
};

export function Icon({ name, size = 16, label }) {
  return html`<svg class="icon" width=${size} height=${size} viewBox="0 0 16 16" role=${label ? 'img' : undefined} aria-label=${label} aria-hidden=${label ? undefined : 'true'}><path d=${PATHS[name]} /></svg>`;
}

/** Three nodes, one log. */
export function Logo({ size = 26 }) {
  return html`<svg class="logo" width=${size} height=${size} viewBox="0 0 28 28" aria-hidden="true"><path d="M3 5h5c6 0 5 9 11 9h6M3 14h22M3 23h5c6 0 5-9 11-9" /></svg>`;
}
