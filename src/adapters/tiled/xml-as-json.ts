// Converts a tileset (`.tsx`) or a template (`.tx`) to the fields that Tiled would write as JSON.
//
// Tiled saves both as XML by default, also for a JSON map. Only the fields that objects inherit are converted.
import type { Fields } from './tiled-part.ts';
import { parseXml, type XmlElement } from './xml-elements.ts';

const NUMBERS = new Set('id gid firstgid x y width height rotation tilewidth tileheight'.split(' '));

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
    if (name === 'object' || name === 'tileset') fields.set(name, fieldsOf(child));
    if (name === 'polygon' || name === 'polyline') fields.set(name, pointsOf(attributes['points'] ?? ''));
    if (name === 'image') {
      for (const side of ['width', 'height']) fields.set(`image${side}`, numberOf(attributes[side] ?? '0'));
    }
  }
  fields.set('tiles', element.children.filter(({ name }) => name === 'tile').map(fieldsOf));
  return Object.fromEntries(fields);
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
