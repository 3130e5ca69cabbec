// Renders the regions on the live screen: primaries, lost entries, the lag of copies, and players.
//
// `screen.ts` shows them. A narrow terminal splits each region's line. The primary, losses and lags come near the top,
// and the load near the bottom. It's pure.
import { regionsWithZones } from '../../wire/status/zone-views.ts';
import {
  byteCount,
  columnWidth,
  grouped,
  type Line,
  milliseconds,
  type Piece,
  piece,
  roomForNames,
  rowWidth,
  shortened,
} from '../core/lines.ts';
import { describeLostEntries } from './primaries.ts';
import type { GatewayView, RegionView, StoreCopyView } from './view.ts';

/** The room for a copy's lag after its name. It fits five digits of entries, and minutes. */
const LAG_WIDTH: number = ' :12,345/59 min'.length;
/** The primary sends its position once a second. A copy with older state isn't receiving anything. */
const OLD_MS = 3_500;
const BUSY_COLUMNS = ['TICKS/S', 'LONGEST', 'OUT/S', 'IN/S', 'SKIPPED'];
const FIGURES_HEAD = 'EPOCH  LOST PLAYERS ';
const COPIES_HEAD = ' LAG OF COPIES';
const LOAD_HEAD = 'LOAD   OF A CORE ';
const NEARLY_FULL = 0.9;
const SOUGHT = 'no primary';
/** From this width on, each region has one line. Wider terminals leave more room for names. */
const WIDE_COLUMNS = 120;
const ZONE_INDENT = '  ';
/** Operators type a zone's name into commands, so it may take some of the room for lags. */
const ZONE_NAME_WIDTH_MAX = 20;
const TILES_SHOWN_MAX = 3;

/** The longest allowed name, and the resulting widths of the columns that hold names. */
interface Widths {
  readonly name: number;
  readonly region: number;
  readonly primary: number;
  /** It's 0 if no column follows the copies. */
  readonly copies: number;
}

export interface RegionLines {
  readonly lines: readonly Line[];
  /** The columns that didn't fit into `lines`. It's empty on a wide terminal. */
  readonly further: readonly Line[];
}

/** Lists each region's zones under it. */
export function regionLines(logs: readonly RegionView[], columns: number, isLive: boolean = true): RegionLines {
  const regions = regionsWithZones(logs).flatMap(({ region, zones }) => [region, ...zones]);
  const copies = regions.flatMap((region) => region.copies);
  const wide = widthsOf(regions, columns, true, LAG_WIDTH);
  // Operators copy names from `status`, which is drawn only once. So it keeps no room for lags to grow.
  const isWide = columns >= WIDE_COLUMNS && (isLive || copies.every(({ name }) => name.length <= wide.name));
  const lagWidth = isLive ? LAG_WIDTH : Math.max(0, ...copies.map((copy) => ` :${lagOf(copy)}`.length));
  const widths = isWide ? wide : widthsOf(regions, columns, false, lagWidth);
  const busyHead = piece(cells(BUSY_COLUMNS), 'faint');
  const regionHead = 'REGION'.padEnd(widths.region);
  const firstHead = regionHead + 'PRIMARY'.padEnd(widths.primary) + FIGURES_HEAD;
  const copiesHead = COPIES_HEAD.padEnd(widths.copies);
  const head: Line = [piece(firstHead + copiesHead, 'faint'), ...(isWide ? [busyHead] : [])];
  const lines = regions.flatMap((region): readonly Line[] => {
    const first = [...primaryPieces(region, widths), ...copyPieces(region, widths)];
    return [isWide ? [...first, busyPiece(region)] : first, ...tileLines(region)];
  });
  if (isWide) return { lines: [head, ...lines], further: [] };
  const busy = regions.map((region): Line => [namePiece(region, widths), busyPiece(region)]);
  return { lines: [head, ...lines], further: [[piece(regionHead, 'faint'), busyHead], ...busy] };
}

/** A live screen's widths depend only on names, so its columns don't shift when the figures change. */
function widthsOf(regions: readonly RegionView[], columns: number, isWide: boolean, lagWidth: number): Widths {
  const names = regions.flatMap(({ region, zone }) => (zone === undefined ? [region] : []));
  const holders = [SOUGHT, ...regions.flatMap(({ copies }) => copies.map(({ name }) => name))];
  const at = (name: number): Widths => {
    const copies = regions.map((region) => {
      return rowWidth(
        region.copies.map((copy) => copy.name),
        name,
        lagWidth,
      );
    });
    return {
      name,
      region: columnWidth('REGION ', names, name),
      primary: columnWidth('PRIMARY', holders, name),
      copies: Math.max(COPIES_HEAD.length, ...copies),
    };
  };
  const busyWidth = isWide ? cells(BUSY_COLUMNS).length : 0;
  const name = roomForNames(columns - busyWidth - FIGURES_HEAD.length, (max) => {
    const { region, primary, copies } = at(max);
    return region + primary + copies;
  });
  const zones = regions.filter(({ zone }) => zone !== undefined).map(indented);
  const region = Math.max(at(name).region, columnWidth('', zones, ZONE_NAME_WIDTH_MAX));
  return { ...at(name), region, ...(isWide ? {} : { copies: 0 }) };
}

function tileLines({ zone }: RegionView): readonly Line[] {
  if (zone === undefined) return [];
  const { isSpare, tileCount, tiles } = zone;
  const more = tileCount > TILES_SHOWN_MAX ? ', ...' : '';
  const named = `${grouped(tileCount)} cell${tileCount === 1 ? '' : 's'}: ${tiles.slice(0, TILES_SHOWN_MAX).join(', ')}${more}`;
  const none = isSpare ? 'spare: a later split uses it again' : 'no cells yet';
  return [[piece(ZONE_INDENT.repeat(2) + (tileCount === 0 ? none : named), 'faint')]];
}

/** Shows the newest loss of each region that lost entries with a primary. */
export function lossLines(regions: readonly RegionView[]): readonly Line[] {
  return regions.flatMap(({ region, losses }): readonly Line[] => {
    const newest = losses.at(-1);
    if (newest === undefined) return [];
    const earlier = losses.length - 1;
    const more = earlier === 0 ? '' : `, and ${earlier} earlier loss${earlier === 1 ? '' : 'es'}`;
    return [[piece('LOST   ', 'faint'), piece(`${region}: ${describeLostEntries(newest)}${more}`, 'bad')]];
  });
}

/** Counts the open instances, in a world with maps. At the limit, no further one opens. */
export function instanceLines(regions: readonly RegionView[]): readonly Line[] {
  return regions.flatMap(({ region, instances }): readonly Line[] => {
    if (instances === undefined) return [];
    const { open, max } = instances;
    const tone = open >= max ? 'bad' : open >= max * NEARLY_FULL ? 'warning' : 'plain';
    return [
      [piece('MAPS   ', 'faint'), piece(`in ${region}, ${grouped(open)} of ${grouped(max)} instances open`, tone)],
    ];
  });
}

/** Shows the share of a core that each primary uses, and the stage of those that are overloaded. */
export function loadLines(regions: readonly RegionView[], columns: number): readonly Line[] {
  const lines: Piece[][] = [];
  let width = 0;
  for (const { region, load, stage = 'normal' } of regions) {
    if (load === undefined) continue;
    const text = ` ${region}:${Math.round(load * 100)}%${stage === 'normal' ? '' : `/${stage}`}`;
    if (lines.length === 0 || width + text.length > columns) {
      lines.push([piece(LOAD_HEAD, 'faint')]);
      width = LOAD_HEAD.length;
    }
    lines.at(-1)?.push(piece(text, stage === 'normal' ? 'plain' : 'bad'));
    width += text.length;
  }
  return lines;
}

/** Shows the lag of the CRDT store's copies, if there are any. */
export function storeLines(copies: readonly StoreCopyView[]): readonly Line[] {
  if (copies.length === 0) return [];
  const pieces = copies.map(({ name, lag, isBlank }) => {
    if (isBlank) return piece(` ${name}:blank`, 'bad');
    return piece(` ${name}:${lag === undefined ? '?' : grouped(lag)}`, lag === undefined ? 'bad' : 'plain');
  });
  return [[piece('STORE  LAG OF COPIES ', 'faint'), ...pieces]];
}

/** Shows the gateways that belong to no region, if there are any. */
export function gatewayLines(gateways: readonly GatewayView[]): readonly Line[] {
  if (gateways.length === 0) return [];
  const width = Math.max(...['GATEWAY', ...gateways.map((each) => each.gateway)].map(({ length }) => length));
  const head = 'GATEWAY'.padEnd(width) + cells(['LINKS', 'PLAYERS', 'OUT/S', 'IN/S', 'SKIPPED']);
  const lines = gateways.map((gateway): Line => {
    const figures = [
      grouped(gateway.links),
      grouped(gateway.players),
      byteCount(gateway.bytesOutPerSecond),
      byteCount(gateway.bytesInPerSecond),
      grouped(gateway.framesSkipped),
    ];
    const name = piece(gateway.gateway.padEnd(width), gateway.isAnswering ? 'plain' : 'bad');
    return [name, piece(cells(gateway.isAnswering ? figures : figures.map(() => '?')))];
  });
  return [[piece(head, 'faint')], ...lines];
}

function primaryPieces(region: RegionView, widths: Widths): readonly Piece[] {
  const { primary, epoch, isSought, isAnswering, lost } = region;
  const players = isAnswering ? grouped(region.players) : '?';
  const name = isSought || primary === undefined ? SOUGHT : shortened(primary, widths.name);
  return [
    namePiece(region, widths),
    piece(name.padEnd(widths.primary), isSought ? 'bad' : 'good'),
    piece(String(epoch).padStart(5)),
    piece(grouped(lost).padStart(6), lost > 0 ? 'bad' : 'plain'),
    piece(`${players.padStart(8)} `),
  ];
}

/** Shows each copy's lag in entries, and its age where that helps. A cut-off copy sees no missing entries. */
function copyPieces(region: RegionView, widths: Widths): readonly Piece[] {
  const others = region.copies.filter(({ name }) => name !== region.primary);
  const pieces = others.map((copy) => {
    const { name, lagMs = 0, isHealthy } = copy;
    return piece(` ${shortened(name, widths.name)}:${lagOf(copy)}`, isHealthy && lagMs < OLD_MS ? 'plain' : 'bad');
  });
  const width = pieces.reduce((sum, { text }) => sum + text.length, 0);
  return [...pieces, piece(' '.repeat(Math.max(0, widths.copies - width)))];
}

function lagOf({ lagEntries, lagMs }: RegionView['copies'][number]): string {
  const lag = lagEntries === undefined ? '?' : grouped(lagEntries);
  return lagMs === undefined || (lagEntries === 0 && lagMs < OLD_MS) ? lag : `${lag}/${ageOf(lagMs)}`;
}

function ageOf(lagMs: number): string {
  if (lagMs < 1_000) return `${Math.round(lagMs)} ms`;
  const seconds = lagMs / 1_000;
  return seconds < 60 ? `${seconds.toFixed(1)} s` : `${Math.round(seconds / 60)} min`;
}

function busyPiece(region: RegionView): Piece {
  const { isAnswering } = region;
  return piece(
    cells([
      isAnswering ? region.ticksPerSecond.toFixed(1) : '?',
      isAnswering ? `${milliseconds(region.tickMsMax)} ms` : '?',
      byteCount(region.bytesOutPerSecond),
      byteCount(region.bytesInPerSecond),
      grouped(region.framesSkipped),
    ]),
  );
}

function namePiece(region: RegionView, widths: Widths): Piece {
  const max = region.zone === undefined ? widths.name : ZONE_NAME_WIDTH_MAX;
  return piece(shortened(indented(region), max).padEnd(widths.region), region.isAnswering ? 'plain' : 'bad');
}

function indented({ region, zone }: RegionView): string {
  return zone === undefined ? region : ZONE_INDENT + region;
}

function cells(texts: readonly string[]): string {
  return texts.map((text) => text.padStart(8)).join('');
}
