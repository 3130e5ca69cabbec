// Draws a small Tiled map with a tileset and a template, as JSON or as XML.
import { deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import type { Random } from '../../src/base/random.ts';
import { anyOf } from '../support/odd-values.ts';

const PACKERS = { '': (bytes: Buffer) => bytes, zlib: deflateSync, gzip: gzipSync, zstd: zstdCompressSync };
const SIZE = { width: 4, height: 4 };
const DRAWINGS = [
  ...Array.from({ length: 3 }, () => ({ orientation: 'orthogonal' })),
  { orientation: 'isometric' },
  { orientation: 'oblique', skewx: 4, skewy: 0 },
  { orientation: 'staggered', staggeraxis: 'x', staggerindex: 'even' },
  { orientation: 'staggered', staggeraxis: 'y', staggerindex: 'odd' },
];

/** Returns the texts of `map`, `tileset` and `template`. */
export function drawTiledFiles(random: Random): Record<string, string> {
  const infinite = random.chance(1, 3);
  const properties = [
    { name: anyOf(random, ['collides', 'gold']), type: 'int', value: 1 },
    { name: 'trap', type: 'class', value: { harm: 1.5 } },
  ];
  const points = [
    { x: 0, y: 0 },
    { x: 20, y: 3 },
    { x: 5, y: 20 },
  ];
  const shapes = [
    { polygon: points },
    { polyline: points },
    { ellipse: true },
    { gid: 2 },
    { template: 'template' },
    { properties },
  ];
  const object = { type: 'rock', x: 30, y: 30, width: 16, height: 16, rotation: anyOf(random, [0, 30]) };
  const objects = [1, 2].map((id) => ({ id, ...object, ...anyOf(random, shapes) }));
  const layers = [
    tileLayer(anyOf(random, ['walls', 'collisions']), infinite, random),
    { type: 'group', name: 'low', offsetx: 0, layers: [tileLayer('water', infinite, random)] },
    { type: 'objectgroup', name: anyOf(random, ['things', 'collision']), offsety: 0, objects },
  ];
  const tileset = { firstgid: 1, source: 'tileset' };
  const sides = { tilewidth: anyOf(random, [16, 16, 32]), tileheight: 16 };
  const tiles = [{ id: 1, type: 'chest', properties, objectgroup: { objects: [{ id: 1, ...object }] } }];
  // Phaser reads only maps that have their tilesets inside.
  const art = { name: 'art', objectalignment: 'center', ...sides, tiles };
  const tilesets = [random.chance(1, 3) ? { firstgid: 1, ...art } : tileset];
  const files = {
    map: { ...anyOf(random, DRAWINGS), infinite, ...SIZE, ...sides, tilesets, layers },
    tileset: art,
    template: { tileset, object: { name: 'chest', gid: 2, properties } },
  };
  const write = random.chance(1, 3) ? xmlOf : (type: string, fields: object) => JSON.stringify({ type, ...fields });
  return Object.fromEntries(Object.entries(files).map(([name, fields]) => [name, write(name, fields)]));
}

/** The first tile stays free for the spawn point. */
function tileLayer(name: string, infinite: boolean, random: Random): object {
  const tiles = Array.from({ length: 16 }, (_, at) => (at === 0 ? 0 : anyOf(random, [0, 2, 0x8000_0002])));
  const [compression, pack] = anyOf(random, Object.entries(PACKERS));
  const { data, ...format } = random.chance(1, 2)
    ? { encoding: 'csv', data: tiles }
    : { encoding: 'base64', compression, data: pack(Buffer.from(Uint32Array.from(tiles).buffer)).toString('base64') };
  return {
    type: 'tilelayer',
    name,
    ...SIZE,
    ...format,
    ...(infinite ? { chunks: [{ x: 0, y: 0, ...SIZE, data }] } : { data }),
  };
}

type Fields = Readonly<Record<string, unknown>>;

function xmlOf(tag: string, fields: object): string {
  const { data, chunks, encoding, compression, ...rest } = fields as Fields;
  if (tag === 'tilelayer') return elementOf('layer', rest, elementOf('data', { encoding, compression, chunks }, data));
  return elementOf(tag, rest, data);
}

function elementOf(tag: string, fields: Fields, content: unknown = ''): string {
  const [attributes, children]: [string[], string[]] = [[], []];
  for (const [name, value] of Object.entries(fields)) {
    if (Array.isArray(value)) children.push(listOf(name, value));
    else if (typeof value === 'object' || name === 'ellipse') children.push(xmlOf(name, Object(value)));
    else if (value !== undefined) attributes.push(` ${name}="${typeof value === 'boolean' ? Number(value) : value}"`);
  }
  return `<${tag}${attributes.join('')}>${children.map((child) => `\n${child}`).join('')}${content}</${tag}>`;
}

function listOf(name: string, items: readonly Fields[]): string {
  if (name.startsWith('poly')) return elementOf(name, { points: items.map(({ x, y }) => `${x},${y}`).join(' ') });
  if (name === 'properties') return elementOf(name, {}, items.map((item) => xmlOf('property', item)).join('\n'));
  return items.map((item) => xmlOf(name === 'layers' ? String(item['type']) : name.slice(0, -1), item)).join('\n');
}
