// What all views are built of.

export const { h, Fragment, render } = globalThis.preact;
export const { useEffect, useLayoutEffect, useMemo, useRef, useState } = globalThis.preactHooks;

const PATHS = {
  overview: 'M3 13h4l3-8 4 14 3-6h4',
  connections: 'M8 7h8a5 5 0 0 1 0 10h-1M16 17H8A5 5 0 0 1 8 7h1',
  accounts: 'M12 12a4 4 0 1 0 0-8 4 4 0 0 0 0 8ZM4 21a8 8 0 0 1 16 0',
  users: 'M8 20a4 4 0 1 0 0-8 4 4 0 0 0 0 8Zm3-7 9-9M17 7l3 3M14 10l2 2',
  streams: 'M4 6c0-1.7 3.6-3 8-3s8 1.3 8 3-3.6 3-8 3-8-1.3-8-3Zm0 0v6c0 1.7 3.6 3 8 3s8-1.3 8-3V6M4 12v6c0 1.7 3.6 3 8 3s8-1.3 8-3v-6',
  buckets: 'M4 7h16l-2 13H6L4 7Zm4 0a4 4 0 0 1 8 0',
  info: 'M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18Zm0-10v5M12 8h.01',
  messages: 'M4 5h16v11H9l-5 4V5Z',
  cluster: 'M9 3h6v5H9V3ZM3 16h6v5H3v-5Zm12 0h6v5h-6v-5ZM12 8v4M6 16v-4h12v4',
  server: 'M4 4h16v6H4V4Zm0 10h16v6H4v-6ZM7.5 7h.01M7.5 17h.01',
  sun: 'M12 16a4 4 0 1 0 0-8 4 4 0 0 0 0 8ZM12 2v2M12 20v2M2 12h2M20 12h2M5 5l1.4 1.4M17.6 17.6 19 19M5 19l1.4-1.4M17.6 6.4 19 5',
  moon: 'M20 14.500A8.5 8.5 0 1 1 9.5 4 7 7 0 0 0 20 14.500Z',
  plug: 'M9 3v5M15 3v5M6 8h12v3a6 6 0 0 1-12 0V8ZM12 17v4',
  close: 'M6 6l12 12M18 6 6 18',
  back: 'M15 5l-7 7 7 7',
  alert: 'M12 4 2.5 20h19L12 4Zm0 6v4M12 17h.01',
  check: 'M5 12.5 10 17.5 19.5 7',
  plus: 'M12 5v14M5 12h14',
  pause: 'M8 5v14M16 5v14',
  play: 'M7 4l13 8-13 8V4Z',
};

/** State that the browser's history entry keeps under a name, so that it survives a reload and the back button. */
export function useRemembered(name, initial) {
  const [value, setValue] = useState(history.state?.[name] ?? initial);
  return [value, next => {
    history.replaceState({ ...history.state, [name]: next }, '');
    setValue(next);
  }];
}

/** A signal that is aborted when the component goes. */
export function useLifetime() {
  const [controller] = useState(() => new AbortController());
  useLayoutEffect(() => () => controller.abort(), []);
  return controller.signal;
}

export const Icon = ({ name }) =>
  h('svg', { class: 'icon', viewBox: '0 0 24 24', 'aria-hidden': 'true' }, h('path', { d: PATHS[name] }));

export const Card = ({ title, side, children, class: more = '' }) =>
  h('section', { class: 'card ' + more },
    title && h('header', {}, h('h2', {}, title), side && h('div', { class: 'side' }, side)),
    children);

export const Pill = ({ tone = '', children, title }) => h('span', { class: 'pill ' + tone, title }, children);

export const Empty = ({ icon = 'check', children }) => h('div', { class: 'empty' }, h(Icon, { name: icon }), h('p', {}, children));

export const Trouble = ({ error }) => (error ? h('p', { class: 'trouble', role: 'alert' }, error.message) : null);

/** A short state as a pill, and one that needs attention in full. */
export const State = ({ tone, text }) =>
  (tone === 'warn' || tone === 'bad' ? h('span', { class: 'why ' + tone }, h(Icon, { name: 'alert' }), text) : h(Pill, { tone }, text));

export const Notes = ({ notes }) => notes.map(([tone, text]) => h('p', { key: text, class: 'state' }, h(State, { tone, text })));

/** Values by name; empty ones are left out. */
export const Facts = ({ facts }) => h('dl', { class: 'facts' }, Object.entries(facts).filter(([, value]) => value || value === 0)
  .map(([name, value]) => h('div', { key: name }, h('dt', {}, name), h('dd', {}, value))));

export const Heading = ({ back, title, note }) =>
  h('span', {}, h('a', { class: 'back', href: '#/' + back, 'aria-label': 'Back' }, h(Icon, { name: 'back' })), title, note && h('small', {}, note));

/** In place of a page whose subject is not loaded yet, or is `gone`. */
export const Pending = ({ error, gone, back }) =>
  h(Card, { title: h(Heading, { back, title: gone || (error ? 'Not available' : 'Loading…') }) }, h(Trouble, { error }));

export const Choice = ({ label, value, options, onChange }) =>
  h('select', { 'aria-label': label, value, onChange: event => onChange(event.target.value) },
    Object.entries(options).map(([name, title]) => h('option', { key: name, value: name }, title)));

/** Reports its text once the user pauses. It has no `value`, which a refresh would write over what is being typed. */
export function Search({ label, placeholder = 'Search', initial, onSearch }) {
  const timer = useRef();
  useEffect(() => () => clearTimeout(timer.current), []);
  const onInput = ({ target }) => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => onSearch(target.value.trim()), 200);
  };
  return h('input', { type: 'search', placeholder, 'aria-label': label, defaultValue: initial, onInput });
}

/** A bar of how much of something is used, with a tone that warns. */
export const Meter = ({ value, of, tone }) => {
  const part = of > 0 ? Math.min(1, value / of) : 0;
  return h('span', { class: `meter ${tone ?? (part > 0.9 ? 'bad' : part > 0.7 ? 'warn' : '')}` },
    h('i', { style: { width: Math.max(part > 0 ? 2 : 0, part * 100) + '%' } }));
};

/**
 * A table of columns {name, title, value, show, numeric, wide}. With `sort`, those with a name sort by a click; a page
 * of a longer list has none. Columns that are `wide` go first on small screens. Rows need a `key`.
 */
export function Table({ columns: wanted, rows, sort, onOpen, empty }) {
  const columns = wanted.filter(Boolean);
  const [order, setOrder] = useState(sort);
  const by = order && columns.find(column => column.name === order[0]);
  const sorted = useMemo(() => {
    if (!by) return rows;
    const value = by.value ?? (row => row[by.name] ?? (by.numeric ? -1 : ''));
    const compare = (a, b) => {
      const [x, y] = [value(a), value(b)];
      const less = typeof x === 'string' ? x.localeCompare(y, 'en', { numeric: true }) : x - y;
      return (order[1] ? -less : less) || (a.key < b.key ? -1 : 1);
    };
    return [...rows].sort(compare);
  }, [rows, order]);
  if (!rows.length) return h(Empty, {}, empty);
  const head = column => {
    const on = column === by;
    const turn = () => setOrder([column.name, on ? !order[1] : !!column.numeric]);
    return h('th', { class: cell(column), 'aria-sort': on ? (order[1] ? 'descending' : 'ascending') : undefined, scope: 'col' },
      sort && column.name ? h('button', { type: 'button', onClick: turn }, column.title) : h('span', {}, column.title));
  };
  const open = row => onOpen && {
    tabIndex: 0,
    class: 'open',
    onClick: () => onOpen(row),
    onKeyDown: event => {
      if (event.key !== 'Enter' || event.target !== event.currentTarget) return;
      event.preventDefault(); // or the key would also press a button of what it opens
      onOpen(row);
    },
  };
  return h('div', { class: 'scroll' },
    h('table', {},
      h('thead', {}, h('tr', {}, columns.map(head))),
      h('tbody', {}, sorted.map(row => h('tr', { key: row.key, ...open(row) },
        columns.map(column => h('td', { class: cell(column) }, column.show ? column.show(row) : row[column.name])))))));
}

const cell = column => [column.numeric && 'number', column.wide && 'wide'].filter(Boolean).join(' ');

/** How much of a transfer is done. */
export const Progress = ({ label, done, total, text }) =>
  h('p', { class: 'transfer' }, h('progress', { 'aria-label': label, value: done, max: total || 1 }), h('small', {}, text));

/** A field of a form: label, control and what it is for. */
export const Field = ({ label, hint, children }) =>
  h('label', { class: 'field' }, h('span', {}, label), children, hint && h('small', {}, hint));

/** A window before everything else. Escape closes it, and so does a click beside it unless it has a form. */
export function Dialog({ title, onClose, children }) {
  const dialog = useRef();
  useLayoutEffect(() => {
    const element = dialog.current;
    element.showModal();
    return () => element.close();
  }, []);
  const outside = event => event.target === dialog.current && !event.target.querySelector('form') && onClose();
  // A dialog that was removed still gets its close event, when another one may be open in its place.
  return h('dialog', { ref: dialog, onClose: event => event.target.isConnected && onClose(), onMouseDown: outside, 'aria-label': title },
    h('div', { class: 'dialog' },
      h('header', {}, h('h2', {}, title),
        h('button', { class: 'ghost', type: 'button', onClick: onClose, 'aria-label': 'Close' }, h(Icon, { name: 'close' }))),
      children));
}

/** A form in a window. `send` gets the fields by name; the window stays if it returns false, or throws what is then shown. */
export function FormDialog({ title, action, danger, send, onClose, children }) {
  const [error, setError] = useState(null);
  const [busy, setBusy] = useState(false);
  const submit = async event => {
    event.preventDefault();
    if (busy) return;
    setBusy(true);
    setError(null);
    try {
      if (await send(Object.fromEntries(new FormData(event.target))) !== false) onClose();
    } catch (failure) {
      setError(failure);
    }
    setBusy(false);
  };
  return h(Dialog, { title, onClose },
    h('form', { onSubmit: submit },
      children,
      h(Trouble, { error }),
      h('footer', {},
        h('button', { type: 'button', onClick: onClose }, 'Cancel'),
        h('button', { class: danger ? 'danger' : 'primary', 'aria-disabled': busy }, action))));
}

/** Asks before something that cannot be undone. */
export const Confirm = ({ title, action, run, again, onClose, children }) =>
  h(FormDialog, { title, action, danger: true, onClose, send: () => run().then(() => again()) }, h('p', {}, children));
