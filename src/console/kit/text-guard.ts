// Keeps a player's text from reordering the words around it, on every page.
//
// Preact already writes texts as text nodes. This also replaces their control characters, such as the mark that
// reverses the direction of text. It works on all text nodes, so no page can forget it.
import { options } from 'preact';
import { plainText } from '../../base/plain-text.ts';

export function guardTexts(): void {
  const former = options.vnode;
  options.vnode = (vnode) => {
    const node: { readonly type: unknown; props: unknown } = vnode;
    if (node.type === null && typeof node.props === 'string')
      node.props = node.props.replaceAll(/[^\t\n]+/g, plainText);
    former?.(vnode);
  };
}
