// Renders one line for each realm.
//
// `screen.ts` and `realm list` call it. `bluemarble status --json` always has every log.
import { isTroubled, realmState } from '../../wire/status/realm-views.ts';
import { count, grouped, type Line, piece } from '../core/lines.ts';
import type { RealmView, WorldView } from './view.ts';

/** A live screen has few rows, and must keep room for problems. */
const LIVE_MAX = 6;
const TONES = {
  open: 'good',
  stalled: 'bad',
  merged: 'faint',
  full: 'warning',
  opening: 'warning',
  merging: 'warning',
} as const;
const HEAD = ['STATE', 'PLAYERS', 'FULL AT', 'LOAD', 'ZONES', 'NODES'];
const CELL_WIDTH = 8;

/** Leaves out merged realms that need no attention. If rows are short, realms in trouble and full ones come first. */
export function realmLines({ realms }: Pick<WorldView, 'realms'>, rows: number): readonly Line[] {
  if (realms === undefined) return [];
  const all = realms.filter(
    (realm) =>
      realm.state !== 'merged' || realm.nodes.length > 0 || realm.leftBehind !== undefined || isTroubled(realm),
  );
  if (rows === Infinity || all.length <= LIVE_MAX) return realmTable(all);
  const urgency = (realm: RealmView): number =>
    isTroubled(realm) ? Number.MAX_VALUE : realm.players / realm.playersMax;
  const more = `and ${count(all.length - LIVE_MAX, 'more realm')}: see \`bluemarble realm list\``;
  return [...realmTable(all.toSorted((a, b) => urgency(b) - urgency(a)).slice(0, LIVE_MAX)), [piece(more, 'faint')]];
}

/** Lists all realms, and says how to free the nodes of merged ones. */
export function realmList(realms: readonly RealmView[]): readonly Line[] {
  const idle = realms.filter(({ state, nodes }) => state === 'merged' && nodes.length > 0);
  const advice = idle.map(({ realm, nodes }) => [
    piece(`To free the nodes of ${realm}, run \`bluemarble node drain ${nodes.join(' ')}\`.`),
  ]);
  return [...realmTable(realms), ...advice];
}

function realmTable(realms: readonly RealmView[]): readonly Line[] {
  const width = Math.max('REALM'.length, ...realms.map(({ realm }) => realm.length));
  const cells = (texts: readonly string[]): string => texts.map((text) => text.padStart(CELL_WIDTH)).join('');
  const lines = realms.map((realm): Line => {
    const { players, playersMax, load, zones, nodes, nodesUp } = realm;
    const state = realmState(realm);
    return [
      piece(realm.realm.padEnd(width)),
      piece(cells([state]), TONES[state]),
      piece(cells([grouped(players), grouped(playersMax), `${Math.round(load * 100)}%`, String(zones.length)])),
      piece(cells([`${nodesUp}/${nodes.length}`]), nodesUp < nodes.length ? 'bad' : 'plain'),
      ...(realm.into === undefined ? [] : [piece(`  into ${realm.into}`)]),
      ...(realm.leftBehind === undefined ? [] : [piece(`  ${realm.leftBehind.join(' ')}`, 'bad')]),
      ...(realm.silentLogs.length === 0 ? [] : [piece(`  silent: ${realm.silentLogs.join(', ')}`, 'bad')]),
    ];
  });
  return [[piece('REALM'.padEnd(width) + cells(HEAD), 'faint')], ...lines];
}
