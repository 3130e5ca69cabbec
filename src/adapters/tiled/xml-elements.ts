// Parses the XML that Tiled writes: elements, attributes and text. It refuses entities that a file declares itself.
import { damaged, DEPTH_MAX, shown } from './tiled-part.ts';

/** Matches a comment or declaration, an end tag, a start tag, or text. */
const TOKEN =
  /<!--.*?-->|<\?.*?\?>|<!DOCTYPE[^>[]*>|<\/([\w:.-]+)\s*>|<([\w:.-]+)((?:\s+[\w:.-]+\s*=\s*(?:"[^"]*"|'[^']*'))*)\s*(\/?)>|([^<]+)/gsy;
const ATTRIBUTE = /([\w:.-]+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g;
const ENTITIES = new Map(Object.entries({ lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" }));
const CODE_POINT_MAX = 0x10_ffff;

export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: XmlElement[];
  text: string;
}

/** Returns the root element. Throws `InvalidInputError` with the line of a syntax error. */
export function parseXml(given: string, file: string): XmlElement {
  const xml = given.replace(/\r\n?/g, '\n');
  const top: XmlElement = { name: '', attributes: {}, children: [], text: '' };
  const open = [top];
  let at = 0;
  const broken = (clause: string): Error => damaged(`${file}, line ${xml.slice(0, at).split('\n').length}`, clause);
  const unescaped = (text: string): string =>
    text.replace(/&(#?\w*);?/g, (entity, name: string) => {
      const letter = entity.endsWith(';') ? letterOf(name) : undefined;
      if (letter === undefined) throw broken(`XML has no entity ${shown(entity)}`);
      return letter;
    });
  for (const [token, closed, name, listed = '', slash, text] of xml.matchAll(TOKEN)) {
    const parent = open.at(-1) ?? top;
    if (text !== undefined) parent.text += unescaped(text);
    if (closed !== undefined && open.pop()?.name !== closed) throw broken(`</${closed}> doesn't match its start tag`);
    if (name !== undefined) {
      const pairs = [...listed.matchAll(ATTRIBUTE)].map(([, key, one, other]) => [key, unescaped(one ?? other ?? '')]);
      const element: XmlElement = { name, attributes: Object.fromEntries(pairs), children: [], text: '' };
      parent.children.push(element);
      if (slash === '' && open.push(element) > DEPTH_MAX) throw broken('the elements are nested too deeply');
    }
    at += token.length;
  }
  if (at < xml.length) throw broken(`the XML can't be read at ${shown(xml.slice(at))}`);
  const [root] = top.children;
  if (root === undefined || open.length > 1) throw broken('the XML ends too early');
  return root;
}

function letterOf(entity: string): string | undefined {
  if (!/^#(?:\d+|x[\da-fA-F]+)$/.test(entity)) return ENTITIES.get(entity);
  const code = Number(`0${entity.slice(1)}`);
  return code <= CODE_POINT_MAX ? String.fromCodePoint(code) : undefined;
}
