// Runs the test vectors against a client in any language, and judges what it does.
//
// A driver carries out one command at a time on its client and reports what happened. Only this file knows what should have
// happened, so every client is held to the same. clients/vectors/README.md lists the commands.
import assert from 'node:assert/strict';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { normalLon } from '../../../src/base/earth.ts';
import { emailCalls } from '../../../src/wire/accounts/email.ts';
import { accountCalls, newDevice } from '../../../src/wire/calls/calls.ts';
import { catchUpArgs, unwatchArgs, watchArgs } from '../../../src/wire/clients/live-queries.ts';
import { appear, tiles } from '../../../src/wire/space/map-calls.ts';
import { decodeUpdate } from '../../../src/wire/space/motion.ts';
import {
  PLAYER_FRAME_BYTES_MAX,
  type PlayerFrame,
  playerFrameOf,
  playerFramesIn,
} from '../../../src/wire/clients/player.ts';
import { positionCalls } from '../../../src/wire/space/position-calls.ts';
import {
  clocks,
  type Conversation,
  conversations,
  expanded,
  type Fields,
  hexOf,
  isChosen,
  levelPoints,
  motionFrames,
  patches,
  reckonings,
  type Step,
  textFrames,
  tileLines,
  updates,
  valueEdits,
} from './files.ts';

export type Driver = (command: Fields) => Promise<unknown>;

/** What a driver returns for each command of a conversation. */
export interface Report {
  readonly events: readonly Fields[];
  readonly passedMs: number;
  readonly state: string;
  readonly others: readonly Fields[];
  readonly things: readonly Fields[];
  readonly figures?: readonly Fields[];
  readonly point?: Fields | undefined;
}

interface Walk {
  readonly lat: number;
  readonly lon: number;
  readonly north: number;
  readonly east: number;
}

const WALK_STEP_MS = 50;

/** The gateway's own readers of arguments. */
const readers = new Map<string, { parse(input: unknown, path: string): unknown }>([
  ...Object.entries(accountCalls.account).map(([name, { args }]) => [`account.${name}`, args] as const),
  ...Object.entries(emailCalls).map(([name, { args }]) => [`account.${name}`, args] as const),
  ...Object.entries(positionCalls.position).map(([name, { args }]) => [`position.${name}`, args] as const),
  ['position.appear', appear.args],
  ['position.tiles', tiles.args],
  ['watch', watchArgs],
  ['unwatch', unwatchArgs],
  ['catchUp', catchUpArgs],
]);

/** A program that answers each line with one line of JSON. */
export function lineDriver(
  child: ChildProcessWithoutNullStreams,
  lineOf: (command: Fields) => string = JSON.stringify,
): Driver {
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  let errors = '';
  child.stderr.on('data', (text) => (errors += text));
  child.stdin.on('error', ({ message }) => (errors += message));
  return async (command) => {
    child.stdin.write(`${lineOf(command)}\n`);
    const line = await lines.next();
    if (line.done === true) assert.fail(`the driver has ended: ${errors}`);
    const reply = JSON.parse(line.value);
    if (reply?.thrown !== undefined) assert.fail(reply.thrown);
    return reply;
  };
}

/** One test for all of them, which names each vector that fails. */
export async function passes<Vector extends { readonly name: string }>(
  t: TestContext,
  what: string,
  all: readonly Vector[],
  check: (vector: Vector) => Promise<void>,
): Promise<void> {
  const vectors = all.filter(isChosen);
  if (vectors.length === 0 && all.length > 0) return;
  await t.test(`${vectors.length} ${what}`, async () => {
    const failures: string[] = [];
    for (const vector of vectors)
      await check(vector).catch((error: Error) => failures.push(`"${vector.name}": ${error.message}`));
    assert.ok(vectors.length > 0 && failures.length === 0, failures.join('\n'));
  });
}

/** What a client computes of motion, besides reading frames. */
export async function runMotionRules(t: TestContext, drive: Driver): Promise<void> {
  const written = updates.filter(({ update }) => update !== null);
  await passes(t, 'updates', written, async ({ update, hex }) =>
    assert.equal(await drive({ do: 'update', ...update }), hexOf(hex)),
  );
  await passes(t, 'predictions', reckonings, async ({ from, afterMs, is }) =>
    assert.deepEqual(await drive({ do: 'reckon', ...from, afterMs }), is),
  );
  await passes(t, 'remote clocks', clocks, async ({ ticks }) => {
    assert.deepEqual(
      await drive({ do: 'clock', ticks: ticks.map(({ timeMs, arrivesMs }) => [timeMs, arrivesMs]) }),
      ticks.map(({ is }) => is),
    );
  });
}

export async function runAllVectors(t: TestContext, drive: Driver): Promise<void> {
  await passes(t, 'motion frames', motionFrames, async ({ hex, json, is }) =>
    assert.deepEqual(await drive({ do: 'decode', hex: hexOf(hex, json) }), is),
  );
  await runMotionRules(t, drive);
  await passes(t, 'lines on tiles', tileLines, async ({ is, ...line }) =>
    assert.deepEqual(await drive({ do: 'line', ...line }), is),
  );
  await passes(t, 'points on levels', levelPoints, async ({ is, ...given }) => {
    const found = await drive({ do: 'point', ...given });
    if (!isDeepStrictEqual(found, narrowed(is))) assert.deepEqual(found, is);
  });
  await passes(t, 'text frames', textFrames, async ({ frame, text = JSON.stringify(frame), is, or }) => {
    const read = (await drive({ do: 'parse', text })) as Fields | null;
    const found =
      read && Object.fromEntries(Object.entries(read).filter(([, value]) => value !== null && value !== undefined));
    if (or === undefined || !isDeepStrictEqual(found, or)) assert.deepEqual(found, is);
  });
  await passes(t, 'list patches', patches, async ({ rows, gone, put, is }) =>
    assert.deepEqual(await drive({ do: 'patch', rows, gone, put }), is),
  );
  await passes(t, 'edits', valueEdits, async ({ value, edits, is }) =>
    assert.deepEqual(await drive({ do: 'edit', value, edits }), is),
  );
  await passes(t, 'conversations', conversations, (conversation) => new Judge(drive).play(conversation));
}

/** Plays one conversation. */
class Judge {
  readonly #drive: Driver;
  /** The values of `$names`. */
  #names = new Map<string, unknown>();
  /** Of the present connection. */
  #ids = new Set<number>();
  #unanswered: PlayerFrame[] = [];
  #sequence: number | undefined;
  #hasGotList = false;
  #nowMs = 0;
  #walk: (Walk & { readonly sinceMs: number }) | undefined;

  constructor(drive: Driver) {
    this.#drive = drive;
  }

  async play({ name, gateways = 3, query = '', steps }: Conversation): Promise<void> {
    await this.#ask({
      do: 'start',
      name,
      gateways: ['a', 'b', 'c'].slice(0, gateways).map((host) => `ws://${host}.invalid/v1/ws${query}`),
    });
    for (const step of expanded(steps)) {
      try {
        this.#check(step, await this.#carryOut(step));
      } catch (cause) {
        throw new Error(`at ${this.#nowMs} ms, in ${JSON.stringify(step)}: ${(cause as Error).message}`, { cause });
      }
    }
  }

  #carryOut(step: Step): Promise<Report> {
    const { game, wait, answer, receive, list, text, binary, close } = step;
    if (wait !== undefined) return this.#wait(typeof wait === 'number' ? [wait, wait] : wait);
    if (game === 'walk' || game === 'stop') {
      this.#walk = game === 'walk' ? { ...(step as Walk), sinceMs: this.#nowMs } : undefined;
      return this.#ask({ do: 'wait', ms: 0 });
    }
    if (game !== undefined) {
      const { then: _, state: _state, others: _others, things: _things, point: _point, game: _game, ...given } = step;
      return this.#ask({ do: game, ...given });
    }
    if (answer !== undefined || receive !== undefined) return this.#ask({ do: 'text', text: this.#frameOf(step) });
    if (list !== undefined) {
      this.#hasGotList = true;
      const frames = expanded(list).map((each) => this.#frameOf(each));
      return this.#ask({ do: 'text', text: `[${frames.join(',')}]` });
    }
    if (text !== undefined) return this.#ask({ do: 'text', text });
    if (binary !== undefined) return this.#ask({ do: 'binary', hex: hexOf(binary, step.json) });
    if (close !== undefined) return this.#ask({ do: 'closed', code: close });
    assert.ok(step.open, 'this step does nothing');
    return this.#ask({ do: 'opened' });
  }

  /** Returns the gateway's frame for an `answer` or a `receive`. */
  #frameOf({ answer, outcome, atOne, receive }: Step): string {
    if (answer === undefined)
      return JSON.stringify(receive, (_, value) => (isName(value) ? this.#names.get(value) : value));
    const at = this.#unanswered.findIndex(({ call, commandId }) => call === answer || commandId === answer);
    assert.ok(at >= 0, 'no such frame awaits its answer');
    return JSON.stringify({ id: this.#unanswered.splice(at, 1)[0]?.id, outcome, atOne });
  }

  /** Until the client does something, or the time is over. */
  async #wait([minMs, maxMs]: readonly [number, number]): Promise<Report> {
    const fromMs = this.#nowMs;
    let report: Report;
    do {
      const walk = this.#walk;
      const untilStepMs = walk === undefined ? Infinity : WALK_STEP_MS - ((this.#nowMs - walk.sinceMs) % WALK_STEP_MS);
      report = await this.#ask({ do: 'wait', ms: Math.min(fromMs + maxMs - this.#nowMs, untilStepMs) });
      this.#nowMs += report.passedMs;
      if (walk === undefined || report.passedMs < untilStepMs) continue;
      const way = (perSecond: number): number => Math.floor((perSecond * (this.#nowMs - walk.sinceMs)) / 1_000);
      const moved = await this.#ask({
        do: 'move',
        lat: walk.lat + way(walk.north),
        lon: normalLon(walk.lon + way(walk.east)),
      });
      report = { ...moved, events: [...report.events, ...moved.events] };
    } while (report.events.length === 0 && this.#nowMs < fromMs + maxMs);
    assert.ok(
      this.#nowMs >= fromMs + minMs,
      `after only ${this.#nowMs - fromMs} ms the client did ${JSON.stringify(report.events)}`,
    );
    return report;
  }

  async #ask(command: Fields): Promise<Report> {
    const report = (await this.#drive(command)) as Report;
    return { ...report, events: report.events.flatMap((event) => this.#read(event)) };
  }

  /** Reads a client's frames as a gateway does, and checks what holds for all of them. */
  #read(event: Fields): Fields | readonly Fields[] {
    const { url, text, hex } = event;
    if (typeof url === 'string') {
      [this.#ids, this.#unanswered, this.#sequence] = [new Set(), [], undefined];
      this.#hasGotList = false;
      const { hostname, search } = new URL(url);
      return { dial: hostname.replace('.invalid', ''), query: search };
    }
    if (typeof hex === 'string') {
      const update = decodeUpdate(Buffer.from(hex, 'hex'));
      if (this.#sequence !== undefined)
        assert.equal(update.sequence, (this.#sequence + 1) >>> 0, 'each update has the next sequence');
      this.#sequence = update.sequence;
      return { update: true, ...update };
    }
    if (typeof text !== 'string') return event;
    assert.ok(Buffer.byteLength(text) <= PLAYER_FRAME_BYTES_MAX, 'a message is too long');
    const isList = text.startsWith('[');
    assert.ok(!isList || this.#hasGotList, 'the client sends a list before it has got one on this socket');
    return playerFramesIn(text).map((given, at) => ({ ...this.#readFrame(given), listed: isList ? at + 1 : null }));
  }

  #readFrame(given: unknown): Fields {
    const frame = playerFrameOf(given);
    readers.get(frame.call)?.parse(frame.args, 'args');
    if (frame.device !== undefined) newDevice.parse(frame.device, 'device');
    if (/^account\.(?:register|resetPassword)/.test(frame.call)) assert.match(frame.commandId ?? '', /^.{16,64}$/);
    else
      assert.ok(
        frame.answeredBelow <= Number(frame.commandId?.split('.')[1] ?? 0),
        "answeredBelow passes the command's own number",
      );
    assert.ok(!this.#ids.has(frame.id), `id ${frame.id} is used twice`);
    this.#ids.add(frame.id);
    this.#unanswered.push(frame);
    return { send: frame.call, ...(given as Fields) };
  }

  #check({ then = [], state, others, things, figures, point }: Step, report: Report): void {
    assert.ok(this.#matchesInAnyOrder(then, report.events), `the client did ${JSON.stringify(report.events)}`);
    assert.ok(state === undefined || state === report.state, `the client is ${report.state}`);
    assert.ok(
      point === undefined || this.#matches(point, report.point),
      `the player is at ${JSON.stringify(report.point)}`,
    );
    assert.ok(
      others === undefined || this.#matchesInAnyOrder(others, report.others),
      `the client sees ${JSON.stringify(report.others)}`,
    );
    assert.ok(
      things === undefined || this.#matchesInAnyOrder(things, report.things),
      `the client sees ${JSON.stringify(report.things)}`,
    );
    assert.ok(
      figures === undefined || this.#matchesInAnyOrder(figures, report.figures),
      `the client draws ${JSON.stringify(report.figures)}`,
    );
  }

  #matchesInAnyOrder(patterns: readonly unknown[], given: unknown): boolean {
    if (!Array.isArray(given) || given.length !== patterns.length) return false;
    if (patterns.length === 0) return true;
    return given.some((each, at) => {
      const before = new Map(this.#names);
      if (this.#matches(patterns[0], each) && this.#matchesInAnyOrder(patterns.slice(1), given.toSpliced(at, 1)))
        return true;
      this.#names = before;
      return false;
    });
  }

  #matches(pattern: unknown, given: unknown): boolean {
    if (pattern === null || given === null || given === undefined) return pattern === (given ?? null);
    if (pattern === '*') return true;
    if (isName(pattern)) {
      if (!this.#names.has(pattern) && !new Set(this.#names.values()).has(given)) this.#names.set(pattern, given);
      return this.#names.get(pattern) === given;
    }
    if (typeof pattern !== 'object') return narrowed(pattern) === given || pattern === given;
    if (Array.isArray(pattern))
      return (
        Array.isArray(given) &&
        given.length === pattern.length &&
        pattern.every((each, at) => this.#matches(each, given[at]))
      );
    if ('min' in pattern) return typeof given === 'number' && given >= Number(pattern.min);
    if (typeof given !== 'object' || Array.isArray(given)) return false;
    return Object.entries(pattern).every(([name, each]) => {
      const field = (given as Fields)[name];
      return name === 'atOne' && each !== null ? this.#matchesInAnyOrder(each, field) : this.#matches(each, field);
    });
  }
}

/** Returns the value with fractions of 32 bits, as in an engine's vectors. Whole numbers, such as places, stay exact. */
function narrowed(value: unknown): unknown {
  if (typeof value === 'number') return Number.isInteger(value) ? value : Math.fround(value);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, narrowed(each)]));
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && value.startsWith('$');
}
