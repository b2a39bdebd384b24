// One value as a whole: what does not fit into a cell, or has several lines.
import { createStore, html, useState, useStore } from '../preact.js';
import { download } from '../export.js';
import { byteCount, hex, plural } from '../format.js';
import { Button, CopyButton } from './common.js';
import { Dialog } from './dialog.js';

const SHOWN_CHARACTERS = 50_000; // more would make the page slow; the copy has everything
const SHOWN_BYTES = 4096;
const opened = createStore(null);

/** `base64`: of bytes, otherwise null; `save` (optional) gets the new text or null. */
export const openValue = (value) => opened.set(value);

export function ValueDialog() {
  const value = useStore(opened);
  return value && html`<${WholeValue} ...${value} onClose=${() => opened.set(null)} />`;
}

function decode(base64) {
  const binary = atob(base64);
  return new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
}

function WholeValue({ name, value, base64, save, onClose }) {
  const text = String(value ?? '');
  const [draft, setDraft] = useState(text);
  const shown = value === null ? 'NULL' : base64 === null ? text.slice(0, SHOWN_CHARACTERS) : hex(base64, SHOWN_BYTES);
  const editable = save && text.length <= SHOWN_CHARACTERS;
  const finish = (close, next) => {
    close();
    save(next);
  };
  const size = value === null ? 'NULL' : base64 === null ? plural(text.length, 'character') : plural(byteCount(base64), 'byte');
  const partial = base64 === null ? text.length > SHOWN_CHARACTERS : byteCount(base64) > SHOWN_BYTES;
  const saveFile = () => (base64 === null ? download(`${name}.txt`, text) : download(`${name}.bin`, decode(base64)));
  const footer = (close) => html`
    <span class="hint">${size}${partial && '; only the beginning is shown'}</span>
    ${value && !editable && html`<${Button} icon="download" onClick=${saveFile}>Download</${Button}>`}
    ${editable && html`<${Button} onClick=${() => finish(close, null)}>Set to NULL</${Button}>`}
    <${Button} onClick=${close}>${editable ? 'Cancel' : 'Close'}</${Button}>
    ${editable && html`<${Button} kind="primary" disabled=${draft === value} onClick=${() => finish(close, draft)}>Keep</${Button}>`}
  `;
  return html`<${Dialog} title=${name} wide onClose=${onClose} footer=${footer}>
    <div class="whole-value">
      ${editable ? html`<textarea class="mono" aria-label=${name} value=${draft} onInput=${(event) => setDraft(event.target.value)} />`
        : html`<pre tabindex="0" aria-label=${name}>${shown}</pre>`}
      ${value !== null && html`<${CopyButton} text=${() => (base64 === null ? text : hex(base64))} />`}
    </div>
  </${Dialog}>`;
}
