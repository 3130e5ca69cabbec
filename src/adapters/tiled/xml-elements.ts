// Reads Tiled's XML as elements with attributes and text. The parser expands no entity that a file declares itself.
import { parseXml as parseDocument, XmlElement as ParsedElement, XmlError } from '@rgrove/parse-xml';
import { damaged, DEPTH_MAX } from './tiled-part.ts';

export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly XmlElement[];
  readonly text: string;
}

const TOO_DEEP = 'the elements are nested too deeply';

/** Returns the root element. Throws `InvalidInputError` with the line of a syntax error. */
export function parseXml(xml: string, file: string): XmlElement {
  const root = rootOf(xml, file);
  if (root === null) throw damaged(file, 'the XML has no element');
  return elementOf(root, file, 0);
}

function rootOf(xml: string, file: string): ParsedElement | null {
  try {
    return parseDocument(xml).root;
  } catch (cause) {
    // The parser calls itself for each level.
    if (cause instanceof RangeError) throw damaged(file, TOO_DEEP);
    if (!(cause instanceof XmlError)) throw cause;
    const [reason] = cause.message.split(' (line ');
    throw damaged(`${file}, line ${cause.line}`, `the XML can't be read (${reason})`);
  }
}

function elementOf(element: ParsedElement, file: string, depth: number): XmlElement {
  if (depth > DEPTH_MAX) throw damaged(file, TOO_DEEP);
  const { name, attributes, children } = element;
  const elements = children.filter((child) => child instanceof ParsedElement);
  // The parser would join the texts of all descendants.
  const text = elements.length === 0 ? element.text : '';
  return { name, attributes, text, children: elements.map((child) => elementOf(child, file, depth + 1)) };
}
