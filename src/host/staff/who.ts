// `bluemarble player who ada`: shows everything about one player in a few lines.
//
// The dashboard uses it, too. Sections are read in parallel. If one can't be read, the output names it and shows the
// others. Gateways record which staff member viewed which player (`services/outside/looks.ts`).
import type { Clock } from '../../runtime/ports.ts';
import { whereabouts } from '../../wire/space/position-calls.ts';
import { presenceText } from '../../wire/staff/presence-text.ts';
import type { FoundPlayer, ShownPlayer, ShownSection } from '../../wire/staff/support-questions.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { callEachRegionNode, callWorld } from './calls.ts';
import { readStock } from './described-features.ts';
import { lineOf, playerInWorld } from './find-player.ts';
import { plainText, printResult } from '../core/lines.ts';
import { sections } from './who-sections.ts';
import type { World } from '../core/world-folder.ts';

interface WhoRequest {
  readonly player: string;
  readonly why: string;
}

/** Shows a player by any name. */
export async function showPlayer(
  { player: text, why }: WhoRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal, clock } = ports;
  const meant = await playerInWorld(folder, text, ports);
  if (typeof meant === 'number') return meant;
  const { world, found } = meant;
  const shown = await lookAt(world, found, why, clock);
  printResult(terminal, isJson, jsonOf(shown), linesOf(shown));
  const silent = shown.sections.filter(({ trouble }) => trouble !== undefined);
  for (const { title, trouble } of silent) terminal.note(`${title} can't be read now: ${trouble}.\n`);
  return silent.length === 0 ? 0 : EXIT_NOT_DONE;
}

/** Reads all sections about a player. `why` is recorded with the caller's name. */
export async function lookAt(world: World, found: FoundPlayer, why: string, clock: Clock): Promise<ShownPlayer> {
  const { player } = found;
  const hasStock = await readStock(world);
  const wanted = sections.filter(({ needs }) => needs === undefined || hasStock(needs));
  const read = wanted.map(async ({ title, call, isAsPlayer, args, words }): Promise<readonly ShownSection[]> => {
    const section = { title, of: call.slice(0, call.lastIndexOf('.')) };
    const asked = { call, args: args(player), why, as: isAsPlayer ? player : undefined } as const;
    const outcome = await callWorld(world, asked, clock);
    if (outcome.kind === 'done')
      return [{ ...section, value: outcome.value, words: words(outcome.value, { player, nowMs: clock.wallMs() }) }];
    if (outcome.kind === 'rejected' && outcome.reason === 'unknown-call') return [];
    if (outcome.kind === 'rejected' && outcome.reason === 'no-such-account' && found.isRemoved === true) return [];
    // Leave out sections that the caller's role can't read. For example, support can't see reports.
    if (outcome.kind === 'rejected' && outcome.detail?.includes('needs the role') === true) return [];
    if (outcome.kind === 'rejected' && outcome.reason === 'not-open')
      return [{ ...section, value: null, words: found.isRemoved === true ? 'none' : 'none yet' }];
    return [
      {
        ...section,
        trouble: outcome.kind === 'rejected' ? outcome.reason.replaceAll('-', ' ') : 'no node of the world answers',
        words: '',
      },
    ];
  });
  const [presence, ...all] = await Promise.all([presenceOf(world, player, clock), ...read]);
  return { ...found, ...presence, sections: all.flat() };
}

/** Asks all gateways, because each knows only its own players. */
async function presenceOf(
  world: World,
  player: number,
  clock: Clock,
): Promise<Pick<ShownPlayer, 'region' | 'isRegionUnknown'>> {
  const { answers, isComplete } = await callEachRegionNode(
    world,
    { call: 'position.of', args: { players: [player] } },
    clock,
  );
  const places = answers.flatMap((answer) =>
    answer.kind === 'done' ? whereabouts.value.parse(answer.value, 'value') : [],
  );
  const region = places.find((place) => place.region !== null)?.region ?? undefined;
  return region !== undefined || isComplete ? { region } : { isRegionUnknown: true };
}

function jsonOf({ player, name, logIn, isRemoved, region, isRegionUnknown, sections: all }: ShownPlayer): object {
  return {
    player,
    name: name ?? null,
    logIn,
    isRemoved: isRemoved === true,
    region: region ?? null,
    ...Object.fromEntries(all.map(({ title, value }) => [title, value])),
    isRegionUnknown: isRegionUnknown === true,
  };
}

/** Formats a player for the terminal. */
export function linesOf(shown: ShownPlayer): readonly string[] {
  const told = shown.sections.filter(({ words }) => words !== '');
  // The key `bans` of the JSON output also has mutes and holds.
  const labelOf = (title: string): string => (title === 'bans' ? 'sanctions' : title);
  const width = Math.max(0, ...told.map(({ title }) => labelOf(title).length));
  return [
    `player ${lineOf(shown)}  ${presenceText(shown)}`,
    ...told.map(({ title, words }) => `  ${labelOf(title).padEnd(width)}  ${plainText(words)}`),
  ];
}
