// Finds the elements that `index.html` has from the start. The two stages draw into them.

/** Throws if the page has no such element. */
export function partOf<Kind extends Element>(selector: string): Kind {
  const found = document.querySelector<Kind>(selector);
  if (found === null) throw new Error(`the page has no ${selector}`);
  return found;
}
