// Converts a map (`.tmx`), a tileset (`.tsx`) or a template (`.tx`) to the fields that Tiled would write as JSON.
//
// It converts only the fields that the reader uses. Source: "TMX Map Format" in Tiled's manual.
import type { Fields } from './tiled-part.ts';
import { parseXml, type XmlElement } from './xml-elements.ts';

const NUMBERS = new Set(
  'id gid firstgid x y width height rotation tilewidth tileheight offsetx offsety skewx skewy'.split(' '),
);
const LAYERS = ['layer', 'objectgroup', 'imagelayer', 'group'];

export function xmlAsJson(xml: string, file: string): Fields {
  const root = parseXml(xml, file);
  return { ...fieldsOf(root), type: root.name };
}

function fieldsOf(element: XmlElement): Fields {
  const fields = new Map<string, unknown>();
  for (const [name, value] of Object.entries(element.attributes)) {
    fields.set(name, NUMBERS.has(name) ? numberOf(value) : value);
  }
  for (const child of element.children) {
    const { name, attributes } = child;
    if (name === 'properties') fields.set(name, child.children.map(propertyOf));
    if (element.name === 'template' || (element.name === 'tile' && name === 'objectgroup'))
      fields.set(name, fieldsOf(child));
    if (name === 'ellipse') fields.set(name, true);
    if (name === 'polygon' || name === 'polyline') fields.set(name, pointsOf(attributes['points'] ?? ''));
    if (name === 'image') {
      for (const side of ['width', 'height']) fields.set(`image${side}`, numberOf(attributes[side] ?? '0'));
    }
  }
  return { ...Object.fromEntries(fields), ...contentOf(element) };
}

function contentOf(element: XmlElement): Fields {
  const all = (name: string): readonly Fields[] => childrenOf(element, name).map(fieldsOf);
  switch (element.name) {
    case 'map':
      return { infinite: element.attributes['infinite'] === '1', tilesets: all('tileset'), layers: layersOf(element) };
    case 'group':
      return { layers: layersOf(element) };
    case 'tileset':
      return { tiles: all('tile') };
    case 'objectgroup':
      // Early versions of Tiled gave objects no IDs.
      return { objects: all('object').map((object) => ({ id: 0, x: 0, y: 0, ...object })) };
    case 'layer':
      return childrenOf(element, 'data').map(dataOf)[0] ?? {};
    default:
      return {};
  }
}

function childrenOf({ children }: XmlElement, ...names: readonly string[]): readonly XmlElement[] {
  return children.filter(({ name }) => names.includes(name));
}

function layersOf(group: XmlElement): readonly Fields[] {
  return childrenOf(group, ...LAYERS).map((layer) => ({
    ...fieldsOf(layer),
    type: layer.name === 'layer' ? 'tilelayer' : layer.name,
  }));
}

/** CSV and Base64 stay text, because most layers are never unpacked. */
function dataOf(data: XmlElement): Fields {
  const { encoding, compression } = data.attributes;
  const tilesIn = (holder: XmlElement): unknown =>
    encoding === undefined
      ? childrenOf(holder, 'tile').map(({ attributes }) => numberOf(attributes['gid'] ?? '0'))
      : holder.text;
  const chunks = childrenOf(data, 'chunk').map((chunk) => ({ ...fieldsOf(chunk), data: tilesIn(chunk) }));
  return { encoding, compression, chunks, data: tilesIn(data) };
}

function propertyOf(property: XmlElement): Fields {
  return { name: property.attributes['name'], value: valueOf(property) };
}

function valueOf({ attributes, children, text }: XmlElement): unknown {
  // A text of several lines is the content of its element.
  const { type, value = text } = attributes;
  if (type === 'int' || type === 'float' || type === 'object') return numberOf(value);
  if (type === 'bool') return value === 'true' || value === '1';
  if (type === 'list') return children.map(propertyOf);
  if (type !== 'class') return value;
  const members = children.flatMap((properties) => properties.children);
  return Object.fromEntries(members.map((member) => [member.attributes['name'], valueOf(member)]));
}

function pointsOf(points: string): readonly Fields[] {
  return (points.match(/\S+/g) ?? []).map((point) => {
    const [x, y] = point.split(',').map(numberOf);
    return { x, y };
  });
}

/** Returns `NaN` for anything else, which the reader of the field refuses. */
function numberOf(text: string): number {
  return text.trim() === '' ? Number.NaN : Number(text);
}
