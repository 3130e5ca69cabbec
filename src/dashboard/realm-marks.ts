// Works out where the globe has its mark for each realm, and what the mark says. Pure.
import type { NodePlace } from '../wire/page/watch.ts';
import { isTroubled, realmState } from '../wire/status/realm-views.ts';
import type { RealmView } from '../wire/status/world-view.ts';
import type { LatLon } from './globe/camera.ts';
import { counted } from './growth-words.ts';
import { degreesOf } from './land.ts';

/** The names of so many realms fit under each other. More realms in one place form a square of plain dots. */
const NAMED_MAX = 6;
const LINE_PIXELS = 26;
const DOT_PIXELS = 13;

export interface RealmMark extends LatLon {
  readonly realm: string;
  readonly words: string;
  readonly isBad: boolean;
  readonly isNamed: boolean;
  /** Keeps the realms of one data centre apart. It counts pixels. */
  readonly offset: { readonly x: number; readonly y: number };
}

/** A realm lies where its nodes do. Merged realms get no mark. */
export function realmMarks(realms: readonly RealmView[], nodes: readonly NodePlace[]): readonly RealmMark[] {
  const places = new Map(nodes.map((node) => [node.name, degreesOf(node)]));
  const placed = realms.flatMap((view) => {
    const place = places.get(view.nodes[0] ?? '');
    return place === undefined || view.state === 'merged' ? [] : [{ view, place }];
  });
  return [...Map.groupBy(placed, ({ place }) => place.lon).values()].flatMap((together) => {
    const isNamed = together.length <= NAMED_MAX;
    const [side, step] = isNamed ? [1, LINE_PIXELS] : [Math.ceil(Math.sqrt(together.length)), DOT_PIXELS];
    return together.map(({ view, place }, at) => {
      const state = realmState(view);
      const words = `${view.realm}: ${counted(view.players, 'player')}${state === 'open' ? '' : `, ${state}`}`;
      const offset = { x: ((at % side) - (side - 1) / 2) * step, y: (Math.floor(at / side) - (side - 1) / 2) * step };
      return { ...place, realm: view.realm, words, isBad: isTroubled(view), isNamed, offset };
    });
  });
}

/** Returns the meridian from which most of the marks can be seen. */
export function middleLon(marks: readonly LatLon[]): number {
  const angles = [...new Set(marks.map(({ lon }) => (lon * Math.PI) / 180))];
  const sum = (part: (angle: number) => number): number => angles.reduce((all, angle) => all + part(angle), 0);
  return (Math.atan2(sum(Math.sin), sum(Math.cos)) * 180) / Math.PI;
}
