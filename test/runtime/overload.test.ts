// Groups and regions that get more calls than they can answer, in virtual time. Applying a command spends that time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteReader, ByteWriter } from '../../src/base/bytes.ts';
import { nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import type { StateMachine } from '../../src/protocols/state-machine.ts';
import { Checkpoints } from '../../src/runtime/checkpoints.ts';
import { GroupLoop } from '../../src/runtime/group-loop.ts';
import type { Group } from '../../src/runtime/group.ts';
import { Journal } from '../../src/runtime/journal.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { SERVICE_SESSIONS } from '../../src/wire/calls/command.ts';
import type { AckLevel } from '../../src/wire/calls/levels.ts';
import type { GroupAnswer } from '../../src/wire/peers/peer.ts';
import { Copies } from '../support/copies.ts';
import { MemoryNetwork } from '../support/memory-peers.ts';
import { commandOf, queryOf } from '../support/sent-commands.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const [PRIMARY, REPLICA] = [nodeId(6), nodeId(8)];

interface SlowLog {
  readonly clock: VirtualClock;
  readonly group: Group;
  /** A command or a query takes this long on the leader. */
  readonly cost: { ms: number };
}

/** Counts its commands. */
function counting(work: () => void): StateMachine {
  let count = 0;
  const bytes = (): Uint8Array => new ByteWriter().varint(count).finish();
  return {
    apply() {
      work();
      count += 1;
      return { reply: bytes(), notices: [] };
    },
    query() {
      work();
      return bytes();
    },
    snapshot: bytes,
    restore: (snapshot) => void (count = new ByteReader(snapshot).varint()),
  };
}

function slowGroup(): SlowLog {
  const [clock, disk, self, cost] = [new VirtualClock(), new VirtualDisk(), nodeId(1), { ms: 0 }];
  const loop = new GroupLoop({
    self,
    clock,
    peers: new MemoryNetwork(clock).join(self),
    ...Journal.open(disk, { segmentBytes: 1024 * 1024 }),
    checkpoints: new Checkpoints(disk),
    random: new Random(1),
    logger: { log: () => {} },
    onNotices: () => {},
    onElected: () => {},
    fail: (cause) => assert.fail(String(cause)),
  });
  const group = loop.add({ number: 1, name: 'work', members: [self], machine: counting(() => clock.spend(cost.ms)) });
  loop.start();
  clock.advance(2_000);
  return { clock, group, cost };
}

function slowRegion(): SlowLog & { readonly copies: Copies } {
  const cost = { ms: 0 };
  const spend = (): void => (cost.ms > 0 ? copies.clock.spend(cost.ms) : undefined);
  const copies: Copies = new Copies({}, (id) => counting(id === PRIMARY ? spend : () => {}));
  return { clock: copies.clock, group: copies.set(PRIMARY), cost, copies };
}

let lastSession = 0;

/** The answers arrive in the list. */
function propose({ group }: SlowLog, commands: readonly Uint8Array[], level?: AckLevel): GroupAnswer[] {
  const answers: GroupAnswer[] = [];
  for (const command of commands) group.propose(command, (answer) => answers.push(answer), level);
  return answers;
}

function ofPlayers(count: number): readonly Uint8Array[] {
  return Array.from({ length: count }, () => commandOf(++lastSession));
}

/** The log has applied enough commands to know what one costs. */
function costing<Log extends SlowLog>(log: Log, ms: number): Log {
  log.cost.ms = ms;
  for (let round = 0; round < 10; round++) {
    propose(log, ofPlayers(30));
    log.clock.advance(1_000);
  }
  return log;
}

const answered = (answers: readonly GroupAnswer[]): number => answers.filter(({ kind }) => kind === 'answered').length;
const countIn = ({ group }: SlowLog): number => new ByteReader(group.read(queryOf(0))).varint();

for (const [name, open] of Object.entries({ group: slowGroup, region: slowRegion })) {
  test(`a ${name} takes half a second of work at once, refuses the rest, and applies no refused command`, () => {
    const log = costing(open(), 2);
    const before = countIn(log);
    const answers = propose(log, ofPlayers(1_000));
    assert.deepEqual(answers[0], { kind: 'unavailable', retryAfterMs: 250, isOverloaded: true });
    log.clock.advance(2_000);
    assert.deepEqual([answers.length, answered(answers), countIn(log) - before], [1_000, 250, 250]);
    const later = propose(log, ofPlayers(100));
    log.clock.advance(1_000);
    assert.equal(answered(later), 100);
  });

  test(`a ${name} reads its links while it works through a backlog, and refuses players until that is short`, () => {
    const log = costing(open(), 2);
    const [before, beganMs] = [countIn(log), log.clock.monotonicMs()];
    propose(log, ofPlayers(200));
    const looks: { readonly atMs: number; readonly isRefused: boolean }[] = [];
    const look = (): void => {
      const atMs = log.clock.monotonicMs() - beganMs;
      if (atMs > 0) looks.push({ atMs, isRefused: propose(log, ofPlayers(1)).length > 0 });
      if (looks.at(-1)?.isRefused !== false) log.clock.defer(look);
    };
    log.clock.defer(look);
    log.clock.advance(2_000);
    const [first, last] = [looks[0], looks.at(-1)];
    assert.ok(first !== undefined && first.atMs <= 12 && first.isRefused, JSON.stringify(first));
    assert.ok(last !== undefined && last.atMs > 300 && last.atMs <= 312, JSON.stringify(last));
    assert.equal(countIn(log) - before, 201);
  });

  test(`a ${name} that refuses players still takes events, placement and the commands of services`, () => {
    const log = costing(open(), 2);
    assert.equal(propose(log, ofPlayers(300)).length, 50);
    const own = propose(log, [commandOf(0), commandOf(0), commandOf(SERVICE_SESSIONS)]);
    log.clock.advance(2_000);
    assert.equal(answered(own), 3);
  });

  test(`a ${name} serves a player who keeps asking, although others always take its room first`, () => {
    const log = costing(open(), 2);
    const command = ofPlayers(1);
    const tries = [1, 2].map(() => {
      propose(log, ofPlayers(300));
      const answers = propose(log, command);
      log.clock.advance(1_000);
      return answers[0]?.kind;
    });
    assert.deepEqual(tries, ['unavailable', 'answered']);
  });

  test(`a full ${name} has a small reserve, and keeps a part of it for the player who has waited longest`, () => {
    const log = costing(open(), 2);
    const [oldest, crowd] = [ofPlayers(1), ofPlayers(100)];
    for (const refused of [oldest, crowd]) {
      propose(log, [...ofPlayers(250), ...refused]);
      log.clock.advance(2_000);
    }
    propose(log, ofPlayers(250));
    const answers = [propose(log, crowd), propose(log, oldest)];
    log.clock.advance(2_000);
    assert.deepEqual(answers.map(answered), [8, 1]);
  });

  test(`a repeat of a command that waits in a full ${name} gets its answer, and no entry`, () => {
    const log = costing(open(), 2);
    const [before, commands] = [countIn(log), ofPlayers(250)];
    const first = propose(log, commands);
    const repeats = propose(log, commands);
    log.clock.advance(2_000);
    assert.equal(answered(first), 250);
    assert.deepEqual(repeats, first);
    assert.equal(countIn(log) - before, 250);
  });

  test(`a ${name} takes a burst of cheap commands whole, also after its process stood still`, () => {
    const log = costing(open(), 0);
    log.cost.ms = 400;
    propose(log, ofPlayers(1));
    log.clock.advance(1_000);
    log.cost.ms = 0;
    const answers = propose(log, ofPlayers(3_000));
    log.clock.advance(2_000);
    assert.equal(answered(answers), 3_000);
  });

  test(`a ${name} refuses slow queries that would wait for seconds, and answers the world's own at once`, () => {
    const log = costing(open(), 2);
    const [players, own]: [GroupAnswer[], number[]] = [[], []];
    for (let player = 1; player <= 2_000; player++) log.group.query(queryOf(player), (answer) => players.push(answer));
    log.group.query(queryOf(0), () => own.push(players.length));
    log.clock.advance(5_000);
    assert.equal(players.length, 2_000);
    assert.ok(answered(players) > 950 && answered(players) < 1_050, `${answered(players)} were answered`);
    assert.ok(own[0] !== undefined && own[0] < 10, `the world's query came after ${own[0]} others`);
  });
}

test('a repeat that asks a region for more copies waits for them', () => {
  const log = slowRegion();
  log.copies.kill(REPLICA);
  const [one, all] = [propose(log, [commandOf(1)], 'one'), propose(log, [commandOf(1)], 'all')];
  log.clock.advance(1_000);
  assert.deepEqual([answered(one), all], [1, []]);
});

test('commands that wait for a dead copy of a region take no room from others', () => {
  const log = costing(slowRegion(), 2);
  log.copies.kill(REPLICA);
  propose(log, ofPlayers(250), 'all');
  log.clock.advance(2_000);
  const answers = propose(log, ofPlayers(100));
  log.clock.advance(1_000);
  assert.equal(answered(answers), 100);
});

test('a log whose commands have waited for a second takes no more, however cheap they are', () => {
  const log = slowGroup();
  assert.deepEqual(propose(log, ofPlayers(40)), []);
  log.clock.spend(1_000);
  assert.deepEqual(propose(log, ofPlayers(1)), [{ kind: 'unavailable', retryAfterMs: 500, isOverloaded: true }]);
});

test('endless repeats of one command use no more memory: the oldest callers hear `uncertain`', () => {
  const log = slowGroup();
  const answers = propose(log, Array<Uint8Array>(20).fill(commandOf(1)));
  assert.deepEqual(answers, Array<GroupAnswer>(4).fill({ kind: 'uncertain' }));
  log.clock.advance(100);
  assert.deepEqual([answered(answers), countIn(log)], [16, 1]);
});
