// Turns a heightmap into the triangles of a terrain, which fill the box of its node.
//
// Seen from above, the picture's top lies at the node's lowest `z`, and its left at the lowest `x`.
import { InvalidInputError } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import { linkedBytes, type ReadLinked } from './gltf-file.ts';
import type { Triangles } from './gltf-meshes.ts';
import { nodeFault } from './level-faults.ts';
import { type LevelNode, typeOf } from './level-nodes.ts';
import { boundsOf, minus } from './matrices.ts';
import { cornersOfBox } from './physics-shapes.ts';

/** Two triangles for each sample still fit into a level. */
const SAMPLES_MAX = 1025 * 1025;
/** A PNG has its width and its height here. */
const PNG_SIZE_AT = 16;
const HEIGHTMAP_FILE = /\.(?:png|r16|raw)$/i;

interface Samples {
  readonly width: number;
  readonly rows: number;
  /** From 0 for black to 1 for white. */
  heightAt(sample: number): number;
}

/** Returns the path that a terrain's node names, or `undefined` for any other node. */
export function heightmapOf(node: LevelNode): string | undefined {
  const { heightmap } = node.properties;
  if (typeOf(node) !== 'terrain') {
    // Otherwise its cube would be solid, with a flat floor on top.
    if (typeOf(node) !== undefined || !HEIGHTMAP_FILE.test(String(heightmap))) return undefined;
    throw nodeFault(node, 'has a heightmap, but not the type terrain. Add that type, or remove the heightmap.');
  }
  // Blender begins a path beside its own file with two slashes.
  if (typeof heightmap === 'string' && heightmap !== '') return heightmap.trim().replace(/^\/\//, '');
  if (node.mesh !== undefined || node.children.length > 0) return undefined;
  throw nodeFault(node, 'has the type terrain, but no heightmap. Name a .png, .r16 or .raw file in that property.');
}

function isPng(path: string): boolean {
  return /\.png$/i.test(path);
}

/** An empty node's box reaches `cubeHalf` to each side. */
export async function readTerrain(node: LevelNode, cubeHalf: number, read: ReadLinked): Promise<Triangles> {
  const path = heightmapOf(node) ?? '';
  if (!HEIGHTMAP_FILE.test(path)) throw fault(path, "isn't a .png, .r16 or .raw file. Save it as one.");
  const bytes = linkedBytes(path, 'heightmap', read);
  const { width, rows, heightAt } = isPng(path) ? await pngSamples(bytes, path) : rawSamples(bytes, path);
  const [low, high] = boundsOf(
    node.mesh?.().map(({ points }) => points) ?? [cornersOfBox([cubeHalf, cubeHalf, cubeHalf])],
  );
  const size = minus(high, low);
  if (!size.every((side) => side > 0)) throw nodeFault(node, 'is flat, so its heightmap has no height. Make it a box.');
  const points = new Float64Array(3 * width * rows);
  const corners = new Uint32Array(6 * (width - 1) * (rows - 1));
  for (let at = 0, next = 0; at < width * rows; at++) {
    const [column, row] = [at % width, Math.floor(at / width)];
    const [x, y, z] = [column / (width - 1), heightAt(at), row / (rows - 1)];
    points.set([low[0] + x * size[0], low[1] + y * size[1], low[2] + z * size[2]], 3 * at);
    if (x < 1 && z < 1) corners.set([at, at + width, at + 1, at + 1, at + width, at + width + 1], 6 * next++);
  }
  return { points, corners };
}

/** A raw file is a square, of 16 or 8 bits. No length fits both. */
function rawSamples(bytes: Buffer, path: string): Samples {
  const [ofWords, ofBytes] = [Math.sqrt(bytes.length / 2), Math.sqrt(bytes.length)];
  const isWide = Number.isInteger(ofWords);
  if (!isWide && (!Number.isInteger(ofBytes) || /\.r16$/i.test(path))) {
    throw fault(path, `has ${bytes.length} bytes, which make no square of 16 bits. Export it again, or as a PNG.`);
  }
  const side = isWide ? ofWords : ofBytes;
  checkSize(side, side, path);
  if (isWide && roughness(bytes, 1) > 8 * roughness(bytes, 0) && roughness(bytes, 0) > 0) {
    throw fault(path, 'seems to have the byte order of a Mac. Export it with that of Windows (little-endian).');
  }
  return {
    width: side,
    rows: side,
    heightAt: (at) => (isWide ? bytes.readUInt16LE(2 * at) / 65_535 : (bytes[at] ?? 0) / 255),
  };
}

/** Sums how much one byte of each sample differs from the sample before. The high byte of real ground changes slowly. */
function roughness(bytes: Buffer, first: number): number {
  let sum = 0;
  for (let at = first + 2; at < bytes.length; at += 2) sum += Math.abs((bytes[at] ?? 0) - (bytes[at - 2] ?? 0));
  return sum;
}

async function pngSamples(bytes: Buffer, path: string): Promise<Samples> {
  const { decode, hasPngSignature, convertIndexedToRgb } = await import('fast-png');
  if (!hasPngSignature(bytes) || bytes.length < PNG_SIZE_AT + 8) throw fault(path, "isn't a PNG. Save it as one.");
  checkSize(bytes.readUInt32BE(PNG_SIZE_AT), bytes.readUInt32BE(PNG_SIZE_AT + 4), path);
  const image = await Promise.try(decode, bytes, { checkCrc: true }).catch((cause) => {
    throw fault(path, `is damaged or half written (${shortened(String(cause), 100)}). Save it again.`);
  });
  const { width, height: rows, palette } = image;
  if (palette === undefined && image.depth < 8) throw fault(path, 'has under 8 bits. Save it with 8 or 16.');
  const data = palette === undefined ? image.data : convertIndexedToRgb(image);
  const channels = data.length / (width * rows);
  // Godot saves heights in red alone.
  const isColored = (at: number): boolean => data[at + 1] !== data[at] && data[at + 1] !== 0;
  if (channels >= 3 && data.some((_, at) => at % channels === 0 && isColored(at))) {
    throw fault(path, "has colours, so its heights aren't clear. Save it in shades of grey.");
  }
  return { width, rows, heightAt: (at) => (data[at * channels] ?? 0) / (image.depth === 16 ? 65_535 : 255) };
}

function checkSize(width: number, rows: number, path: string): void {
  if (Math.min(width, rows) >= 2 && width * rows <= SAMPLES_MAX) return;
  throw fault(path, `has ${width} by ${rows} samples. Resize it to between 2 by 2 and 1025 by 1025.`);
}

function fault(path: string, what: string): InvalidInputError {
  return new InvalidInputError(`Its heightmap ${path} ${what}`);
}
