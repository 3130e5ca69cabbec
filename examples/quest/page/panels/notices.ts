// Shows messages that fade by themselves: a small one for a refusal, and a large one for an event.
import { element, part } from './elements.ts';

export function toast(text: string): void {
  show('toast', element('p', '', text));
}

export function announce(title: string, text = ''): void {
  show('banner', element('div', '', element('h2', '', title), element('p', '', text)));
}

function show(id: string, notice: HTMLElement): void {
  notice.addEventListener('animationend', () => notice.remove());
  part(id).replaceChildren(notice);
}
