// Builds the page's elements. Texts always become text nodes, so nothing that a player writes is read as HTML.
import { icon } from '../art/items.ts';

type Child = Node | string | false | undefined;

/** Returns the element of `index.html` that has this ID. */
export function part(id: string): HTMLElement {
  return partOf(id, HTMLElement);
}

export function partOf<Kind extends HTMLElement>(id: string, kind: new () => Kind): Kind {
  const found = document.getElementById(id);
  if (found instanceof kind) return found;
  throw new Error(`index.html has no ${kind.name} with the ID "${id}".`);
}

export function element<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, className: string, ...children: Child[]) {
  const made = document.createElement(tag);
  made.className = className;
  made.append(...children.filter((child) => child !== false && child !== undefined));
  return made;
}

/** `label` names the button for screen readers and tests. It shows too, unless there are children. */
export function button(label: string, press: () => unknown, ...children: Child[]): HTMLButtonElement {
  const made = element('button', '', ...(children.length > 0 ? children : [label]));
  made.ariaLabel = label;
  made.addEventListener('click', press);
  return made;
}

const pictures = new Map<string, string>();

export function picture(kind: string): HTMLImageElement {
  const src = pictures.get(kind) ?? icon(kind).toDataURL();
  pictures.set(kind, src);
  return Object.assign(element('img', 'icon'), { src, alt: '' });
}

export function coins(gold: number): HTMLElement {
  return element('span', 'coins', picture('gold'), `${gold}`);
}

export function meter(className: string, share: number, text: string): HTMLElement {
  const filling = element('i', '');
  filling.style.width = `${Math.round(Math.max(0, Math.min(1, share || 0)) * 100)}%`;
  return element('div', `meter ${className}`, filling, element('span', '', text));
}

/** Marks an element as that of one item or lot, so that `fill` can tell it from another that looks the same. */
export function keyed<Made extends HTMLElement>(key: number | string, made: Made): Made {
  made.dataset['of'] = `${key}`;
  return made;
}

/** Replaces the children that differ. The others stay, so a live update never swallows a click or a typed price. */
export function fill(parent: HTMLElement, ...children: (HTMLElement | false | undefined)[]): void {
  const former = new Set(parent.children);
  const wanted = children.flatMap((child) => {
    const same = child && [...former].find((each) => each.isEqualNode(child));
    if (same) former.delete(same);
    return same || child || [];
  });
  for (const child of former) child.remove();
  for (const [index, child] of wanted.entries()) {
    if (parent.children[index] !== child) parent.insertBefore(child, parent.children[index] ?? null);
  }
}
