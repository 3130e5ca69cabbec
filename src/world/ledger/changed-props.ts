// Decides how the properties of items may change from one catalogue to the next.
//
// `catalogue-change.ts` calls it. An item stores its values by position, and no change rewrites an item. So a position
// keeps its meaning for good. A catalogue may leave out the last properties, or allow fewer values. The ledger then
// remembers the widest form of each position in `storedProps`.
import type { Catalogue, ItemProp, PropForm, PropValue } from '../../wire/economy/item-catalogue.ts';

/** Returns why `after` would misread items of `before`. */
export function propFaults(before: Catalogue, after: Catalogue): readonly string[] {
  return (before.storedProps ?? before.props).flatMap((prop, place) => {
    const next = after.props[place];
    if (next === undefined) return [];
    if (next.name !== prop.name && place >= before.props.length)
      return `items may still store the hidden property "${prop.name}": put it back into props, and add "${next.name}" after it`;
    return propFault(prop, widerOf(prop, next)) ?? [];
  });
}

/** Returns `after` as the ledger records it. */
export function withStoredProps(before: Catalogue, after: Catalogue): Catalogue {
  const stored = before.storedProps ?? before.props;
  const isCovered = ({ form }: ItemProp, place: number): boolean =>
    after.props[place] !== undefined && isWithin(form, after.props[place].form);
  if (stored.every(isCovered)) return after;
  const kept = stored.map((prop, place) => widerOf(prop, after.props[place] ?? prop));
  return { ...after, storedProps: [...kept, ...after.props.slice(stored.length)] };
}

/** Returns the properties of `after` that don't allow every value that an item of `before` may have. */
export function narrowedProps(before: Catalogue, after: Catalogue): readonly ItemProp[] {
  return after.props.filter(({ name, form }, place) => {
    const former = before.props[place] ?? before.storedProps?.[place];
    return former?.name === name && !isWithin(former.form, form);
  });
}

export function allows(form: PropForm, value: PropValue | undefined): boolean {
  switch (form.kind) {
    case 'optional':
      return value === null || allows(form.of, value);
    case 'word':
      return form.words.some((word) => word === value);
    case 'flag':
      return true;
    case 'integer':
    case 'text': {
      const size = typeof value === 'string' ? value.length : Number(value);
      return size >= form.min && size <= form.max;
    }
  }
}

function widerOf({ form }: ItemProp, next: ItemProp): ItemProp {
  return isWithin(next.form, form) ? { ...next, form } : next;
}

function propFault({ name, form, initial }: ItemProp, next: ItemProp | undefined): string | undefined {
  if (next?.name !== name)
    return `the property "${name}" must keep its name and place: add new ones at the end of props`;
  if (!isWithin(form, next.form)) return `the property "${name}" must still allow all its values, with the same type`;
  if (next.initial === initial) return undefined;
  return `the property "${name}" must keep its default: write .default(${JSON.stringify(initial)})`;
}

/** Returns whether `next` reads every value of `form` from the same bytes. */
function isWithin(form: PropForm, next: PropForm): boolean {
  switch (form.kind) {
    case 'optional':
      return next.kind === 'optional' && isWithin(form.of, next.of);
    case 'word':
      return next.kind === 'word' && form.words.every((word, at) => next.words[at] === word);
    case 'flag':
      return next.kind === 'flag';
    case 'integer':
    case 'text':
      return next.kind === form.kind && next.min <= form.min && next.max >= form.max && next.min < 0 === form.min < 0;
  }
}
