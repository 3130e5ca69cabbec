// How well an exploit is undone, and how long that takes: on generated audit logs, on long ones, and in a world of real processes.
//
// What is taken back assumes that a person judges each possible helper rightly. Things count at their usual price.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeLine } from '../src/wire/staff/audit-log.ts';
import { seedTopology } from '../src/services/topology/topology.ts';
import { openAuditLogs } from '../src/host/audit/audit-logs.ts';
import { follow } from '../src/host/staff/undo/follow.ts';
import type { Cause, LoggedMoves } from '../src/system/taint/taint.ts';
import { exploit, type Outcome, outcomeOf, slyExploit } from '../test/support/exploit.ts';
import { CAUSE, claim, ExploitedWorld, type Found, give, goldOf } from '../test/support/exploited-world.ts';
import { traded, until } from '../test/support/real-world.ts';
import { prove } from './proof.ts';
import { spread, table } from './spread.ts';

const LOGS = 40;
const LINES = [1_000_000, 10_000_000];
/** Generated at once; more are copies, with players and items of their own. */
const PART = 1_000_000;
const LINES_PER_PLAYER = 40;
/** As large as nodes write them. */
const FILE_BYTES = 64 * 1024 * 1024;

/** Its words are `logs`, `world` and numbers of lines; all when there are none. */
export async function benchUndo(rounds: number, words: readonly string[]): Promise<void> {
  const isAsked = (word: string): boolean => words.length === 0 || words.includes(word);
  if (isAsked('logs')) process.stdout.write(`${judgedLogs()}\n`);
  const lengths = words.length === 0 ? LINES : words.map(Number).filter((lines) => lines > 0);
  for (const lines of lengths) await followLong(lines, rounds);
  if (isAsked('world')) await undoInWorld();
}

function judgedLogs(): string {
  const rows = Object.entries({ 'as the design has it': exploit, 'cheats who know the rules': slyExploit }).map(
    ([name, play]) => {
      const outcomes = Array.from({ length: LOGS }, (_, seed) => outcomeOf(play(seed + 1)));
      const of = (figure: keyof Outcome): string => spread(outcomes.map((each) => each[figure]));
      return {
        [`${LOGS} generated logs`]: name,
        'taken back, %': spread(outcomes.map(({ made, taken }) => (100 * taken) / made)),
        'innocent players who lost something': of('innocentHurt'),
        'players to judge': of('toJudge'),
        'innocent ones among them': of('innocentToJudge'),
        'guilty players missed': of('missed'),
      };
    },
  );
  return table(rows);
}

async function followLong(lines: number, rounds: number): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-bench-undo-'));
  try {
    const cause = writeLong(folder, lines);
    const topology = seedTopology({ world: 'bench' });
    const [seconds, cpu]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round++) {
      const [beganMs, before] = [performance.now(), process.cpuUsage()];
      const found = await follow(openAuditLogs({ folder, topology, basePort: 1 }).logs, cause);
      prove(found.lines >= lines, `only ${found.lines} of ${lines} lines were read`);
      prove(found.made > 0, "the exploit wasn't found");
      seconds.push((performance.now() - beganMs) / 1_000);
      const { user, system } = process.cpuUsage(before);
      cpu.push((user + system) / 1e6);
    }
    const memory = `${Math.round(process.resourceUsage().maxRSS / 1_024)} MB`;
    process.stdout.write(
      `${table([{ lines: lines.toLocaleString('en'), seconds: spread(seconds), 'CPU seconds': spread(cpu), 'greatest memory': memory }])}\n`,
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** As a node writes them. Returns the cause of what went wrong in them. */
function writeLong(folder: string, lines: number): Cause {
  const node = join(folder, 'global-1');
  mkdirSync(node);
  const players = Math.ceil(Math.min(lines, PART) / LINES_PER_PLAYER);
  const { lines: part, cause, items } = exploit(1, { players, lines: Math.min(lines, PART) });
  let [parts, bytes, first, order]: [Uint8Array[], number, number, number] = [[], 0, 1, 0];
  const flush = (): void => {
    writeFileSync(join(node, `books-economy-${String(first).padStart(16, '0')}.bin`), Buffer.concat(parts));
    [parts, bytes, first] = [[], 0, order + 1];
  };
  for (let copy = 0; order < lines; copy++) {
    for (const line of part) {
      order += 1;
      const encoded = encodeLine({
        ...shifted(line, copy * players, copy * items.size),
        order,
        atMs: 10 * order,
        player: 0,
        commandId: '81234567.12',
      });
      parts.push(encoded.slice());
      bytes += encoded.length;
      if (bytes > FILE_BYTES) flush();
    }
  }
  flush();
  return { ...cause, toMs: 10 * lines };
}

function shifted({ call, moves }: LoggedMoves, players: number, items: number): Pick<LoggedMoves, 'call' | 'moves'> {
  const other = (player: number): number => (player === 0 ? 0 : player + players);
  return {
    call,
    moves: moves.map((move) => {
      const { from, to, isLocked } = move;
      const between = { from: other(from), to: other(to), isLocked };
      if ('count' in move) return { ...move, ...between };
      return 'gold' in move
        ? { ...between, gold: move.gold }
        : { ...between, item: move.item + items, kind: move.kind };
    }),
  };
}

const TEST_PLAYERS = 200;
/** Among test players, before the cheats begin, and again before anybody notices. */
const TRADES = 1_000;
const [CHEATS, HELPERS] = [8, 4];

/** Cheats among test players: they keep some gold, give some to helpers, and a little to strangers, who trade with it. */
async function undoInWorld(): Promise<void> {
  const ends: (() => void)[] = [];
  try {
    const world = await ExploitedWorld.open({ after: (end) => void ends.push(end) }, '--players', `${TEST_PLAYERS}`);
    const [cheats, helpers] = [await world.enter('cheat', CHEATS), await world.enter('helper', HELPERS)];
    const guilty = new Set([...cheats, ...helpers].map(({ player }) => player));
    await until(world.up, traded(TRADES));
    const strangers = Array.from({ length: TEST_PLAYERS }, (_, place) => place + 1).filter((each) => !guilty.has(each));
    for (const [place, cheat] of cheats.entries()) {
      await claim(cheat, 3 + place);
      for (const helper of helpers.slice(0, 1 + (place % HELPERS))) await give(cheat, helper, 1_500 + 500 * place);
      for (const stranger of strangers.filter((each) => each % CHEATS === place)) {
        // A few may be full, or not there yet.
        await cheat.call('trade.give', { to: stranger, gold: 100, items: [] });
      }
    }
    await until(world.up, traded(2 * TRADES));
    const [found, analysed] = await timed(() => world.jsonOf<Found>(...CAUSE));
    const perhaps = found.players.filter(({ verdict }) => verdict === 'perhaps');
    const verdicts = perhaps.map(({ player }) => `${player}=${guilty.has(player) ? 'guilty' : 'innocent'}`);
    const number = String(found.plan);
    if (verdicts.length > 0) await world.jsonOf(number, '--judge', verdicts.join());
    process.stdout.write(
      `${(await world.run('world', 'undo', number).ran).out}\n\n${(await world.run('world', 'undo', number, '--preview').ran).out}\n\n`,
    );
    const { waitsFor } = await world.jsonOf<{ readonly waitsFor: number }>(number, '--do', '--why', 'a bench');
    await world.confirm(waitsFor);
    const [taken, carriedOut] = await timed(() =>
      world.jsonOf<{ readonly gold: number; readonly players: number }>(number, '--do'),
    );
    prove(taken.gold > 0, 'no gold was taken back');
    const hurt = found.players.filter(({ player, verdict }) => verdict !== 'perhaps' && !guilty.has(player));
    const row = {
      'test players': `${TEST_PLAYERS}`,
      'entries read': `${found.entries}`,
      'taken back, %': ((100 * taken.gold) / found.made).toFixed(1),
      'innocent players who lost something': `${hurt.length}`,
      'players to judge': `${perhaps.length}`,
      'guilty players missed': `${[...guilty].filter((player) => !found.players.some((each) => each.player === player)).length}`,
      'analysis, s': analysed,
      'reversal, s': `${carriedOut} for ${taken.players} players`,
    };
    process.stdout.write(
      `${table([row], 'one run')}\nleft with the cheats: ${(await Promise.all(cheats.map(goldOf))).join(', ')} gold\n`,
    );
  } finally {
    for (const end of ends.toReversed()) end();
  }
}

async function timed<Value>(work: () => Promise<Value>): Promise<readonly [Value, string]> {
  const beganMs = performance.now();
  const value = await work();
  return [value, ((performance.now() - beganMs) / 1_000).toFixed(1)];
}
